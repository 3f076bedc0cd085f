// Downloads files from the Debian archive without installing anything on the host.
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { ok } from "../../support/run.ts";

const LONG = { timeoutMs: 900_000 };

/**
 * Unpacks the packages and all their dependencies into `root`. Their install scripts are not run,
 * so this function creates the links that those would create.
 */
export async function unpackPackages(
  packages: readonly string[],
  root: string,
  cache: string,
): Promise<void> {
  mkdirSync(join(cache, "partial"), { recursive: true });
  mkdirSync(root, { recursive: true });
  for (const old of readdirSync(cache)) if (old.endsWith(".deb")) rmSync(join(cache, old));

  // With an empty status file no package counts as installed, so that all dependencies are
  // downloaded.
  const status = join(cache, "status");
  writeFileSync(status, "");
  const options = [
    `Dir::State::status=${status}`,
    `Dir::Cache::archives=${cache}/`,
    "Debug::NoLocking=1",
    "APT::Sandbox::User=root",
  ];
  const flags = options.flatMap((option) => ["-o", option]);
  await ok(
    "apt-get",
    [...flags, "--no-install-recommends", "--download-only", "-y", "-qq", "install", ...packages],
    LONG,
  );

  for (const file of readdirSync(cache)) {
    if (file.endsWith(".deb")) await ok("dpkg-deb", ["-x", join(cache, file), root], LONG);
  }
  link(root, "usr/bin/awk", "mawk");
  link(root, "bin/nc", "nc.openbsd");

  for (const dir of ["etc", "root", "tmp", "var/tmp"]) {
    mkdirSync(join(root, dir), { recursive: true });
  }
  for (const dir of ["tmp", "var/tmp"]) chmodSync(join(root, dir), 0o1777);
  writeFileSync(
    join(root, "etc/passwd"),
    "root:x:0:0:root:/root:/bin/sh\nnobody:x:65534:65534:nobody:/:/bin/false\n",
  );
  writeFileSync(join(root, "etc/group"), "root:x:0:\nnogroup:x:65534:\n");
}

function link(root: string, path: string, target: string): void {
  const dir = join(root, path, "..");
  if (existsSync(join(dir, target)) && !existsSync(join(root, path))) {
    symlinkSync(target, join(root, path));
  }
}
