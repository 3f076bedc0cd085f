import { hash } from "node:crypto";
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ok } from "./run.ts";

export const BUSYBOX = "flotilla-test/busybox:1";
const APPLETS = [
  "sh",
  "cat",
  "echo",
  "ls",
  "sleep",
  "wget",
  "nslookup",
  "httpd",
  "nc",
  "id",
  "env",
  "tar",
  "true",
  "false",
  "touch",
  "date",
  "hostname",
  "ip",
  "dd",
  "seq",
  "printf",
  "mkdir",
  "chmod",
  "rm",
  "test",
  "grep",
  "head",
  "tail",
  "wc",
  "md5sum",
  "kill",
  "ps",
  "trap",
];

/** Creates a directory with a minimal busybox root file system. */
export function busyboxRootfs(parent = tmpdir()): string {
  const root = mkdtempSync(join(parent, "flotilla-busybox-"));
  for (const dir of ["bin", "tmp", "etc", "proc", "sys", "dev", "www", "data"]) {
    mkdirSync(join(root, dir));
  }
  cpSync("/bin/busybox", join(root, "bin/busybox"));
  for (const applet of APPLETS) symlinkSync("busybox", join(root, "bin", applet));
  return root;
}

/** Imports this file system as a Docker image, without a registry. */
export async function buildBusybox(): Promise<void> {
  const root = busyboxRootfs();
  try {
    await ok("sh", [
      "-c",
      `tar -C ${root} -c . | docker import --change 'CMD ["/bin/sh"]' --change 'ENV PATH=/bin' - ${BUSYBOX}`,
    ]);
  } finally {
    rmSync(root, { recursive: true, force: true });
  }
}

/**
 * Writes an archive as `docker save` does, in which this Node.js and its libraries stand in for
 * node:26-alpine. Resolves to its path.
 */
export async function saveNodeImage(parent: string): Promise<string> {
  const dir = mkdtempSync(join(parent, "flotilla-node-"));
  const root = join(dir, "root");
  cpSync(process.execPath, join(root, "bin/node"));
  for (const library of (await ok("ldd", [process.execPath])).match(/\/\S+/g) ?? []) {
    cpSync(realpathSync(library), join(root, library));
  }
  await ok("tar", ["-C", root, "-cf", join(dir, "layer.tar"), "."]);

  const config = {
    architecture: process.arch === "x64" ? "amd64" : process.arch,
    os: "linux",
    config: { Env: ["PATH=/bin"] },
    rootfs: {
      type: "layers",
      diff_ids: [`sha256:${hash("sha256", readFileSync(join(dir, "layer.tar")))}`],
    },
  };
  const manifest = [{ Config: "config.json", RepoTags: ["node:26-alpine"], Layers: ["layer.tar"] }];
  writeFileSync(join(dir, "config.json"), JSON.stringify(config));
  writeFileSync(join(dir, "manifest.json"), JSON.stringify(manifest));
  await ok("tar", ["-cf", "image.tar", "manifest.json", "config.json", "layer.tar"], { cwd: dir });
  return join(dir, "image.tar");
}
