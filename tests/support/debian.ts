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

export const SERVERS = [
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
const USERS = [
  ["root", 0, 0],
  ["www-data", 33, 33],
  ["spilo", 101, 103],
  ["postgres", 999, 999],
  ["nobody", 65534, 65534],
] as const;
const PASSWD = USERS.map(([name, uid, gid]) => `${name}:x:${uid}:${gid}::/tmp:/bin/sh\n`).join("");
const GROUP = USERS.map(
  ([name, , gid]) => `${name === "nobody" ? "nogroup" : name}:x:${gid}:\n`,
).join("");
const PYTHON_LIBRARIES = ["/usr/lib/python3.11", "/usr/lib/python3/dist-packages"];

export const PATH = "/usr/lib/postgresql/15/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/** Returns the directory. It is cached, because the packages are about 100 MB. */
export async function debianRootfs(servers = SERVERS): Promise<string> {
  const packages = [...servers, ...TOOLS].join();
  const cache = join(
    process.env["XDG_CACHE_HOME"] ?? join(homedir(), ".cache"),
    "flotilla",
    "databases",
  );
  const rootfs = join(
    cache,
    createHash("sha256")
      .update(packages + PASSWD)
      .digest("hex")
      .slice(0, 12),
  );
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
    writeFileSync(join(root, "etc/group"), GROUP);
    for (const applet of FROM_BUSYBOX) symlinkSync("/bin/busybox", join(root, "usr/bin", applet));
    await ok("install", ["-d", "-m", "1777", join(root, "tmp")]);
    // An installation would do this. Otherwise each pod spends seconds on it.
    if (existsSync(join(root, "usr/bin/python3"))) {
      await ok("chroot", [root, "/usr/bin/python3", "-m", "compileall", "-q", ...PYTHON_LIBRARIES]);
    }
    renameSync(root, rootfs);
  } finally {
    rmSync(building, { recursive: true, force: true });
  }
  return rootfs;
}
