import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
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
  for (const dir of ["bin", "tmp", "etc", "proc", "sys", "dev", "www", "data"])
    mkdirSync(join(root, dir));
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
