// A root file system with Debian's builds of some servers, by default the databases. It stands in
// for their public images, so that no registry is needed.
import { createHash } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { ok } from "./run.ts";

const SERVERS = [
  "redis-server",
  "postgresql-15",
  "patroni",
  "python3-etcd",
  "etcd-server",
  "nats-server",
];
const TOOLS = ["dash", "coreutils", "grep", "sed", "busybox", "libc-bin", "diffutils"];
const FROM_BUSYBOX = ["awk", "wget"];
/** With the IDs that the public images have. */
const PASSWD =
  "root:x:0:0::/root:/bin/sh\npostgres:x:999:999::/tmp:/bin/sh\nspilo:x:101:103::/tmp:/bin/sh\n";

export const PATH = "/usr/lib/postgresql/15/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/** Returns the directory. It is cached, because the packages are about 100 MB. */
export async function debianRootfs(servers = SERVERS): Promise<string> {
  const packages = [...servers, ...TOOLS].join();
  const cache = join(
    process.env["XDG_CACHE_HOME"] ?? join(homedir(), ".cache"),
    "flotilla",
    "databases",
  );
  const rootfs = join(cache, createHash("sha256").update(packages).digest("hex").slice(0, 12));
  if (existsSync(rootfs)) return rootfs;

  mkdirSync(cache, { recursive: true });
  const building = mkdtempSync(join(cache, "building-"));

  try {
    const root = join(building, "root");
    // The packages are only unpacked, which takes a fraction of the time of installing them.
    await ok("mmdebstrap", [
      "--quiet",
      "--variant=extract",
      `--include=${packages}`,
      "bookworm",
      root,
    ]);
    writeFileSync(join(root, "etc/passwd"), PASSWD);
    for (const applet of FROM_BUSYBOX) symlinkSync("/bin/busybox", join(root, "usr/bin", applet));
    await ok("install", ["-d", "-m", "1777", join(root, "tmp")]);
    renameSync(root, rootfs);
  } finally {
    rmSync(building, { recursive: true, force: true });
  }
  return rootfs;
}
