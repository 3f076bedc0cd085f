import {
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  realpathSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { ok, run } from "../../support/run.ts";

const REQUIRED_BINARIES = ["docker", "mmdebstrap"];

/** Returns why the images can't be built here, or undefined. */
export function skipReason(): string | undefined {
  if (process.getuid?.() !== 0) return "making a Debian system needs root";
  const dirs = (process.env["PATH"] ?? "").split(":");
  const missing = REQUIRED_BINARIES.filter(
    (name) => !dirs.some((dir) => existsSync(join(dir, name))),
  );
  return missing.length > 0 ? `${missing.join(", ")} can't be found` : undefined;
}

/** Docker Hub's image has none of these either. */
const EXCLUDED_PATHS = [
  "/usr/share/doc/*",
  "/usr/share/info/*",
  "/usr/share/locale/*",
  "/usr/share/man/*",
];

/**
 * Builds an image with the same packages as Docker Hub's `debian:trixie-slim`, unless it already
 * exists.
 */
export async function debianImage(name: string, dir: string): Promise<void> {
  if ((await run("docker", ["image", "inspect", name])).code === 0) return;
  const archive = join(dir, "debian.tar");
  await ok("mmdebstrap", [
    "--quiet",
    "--variant=minbase",
    ...EXCLUDED_PATHS.map((path) => `--dpkgopt=path-exclude=${path}`),
    "trixie",
    archive,
  ]);
  await ok("docker", ["import", archive, name]);
}

/** Builds an image with Node and npm at the same paths as Docker Hub's `node:26-trixie-slim`. */
export async function nodeImage(name: string, base: string, dir: string): Promise<void> {
  const context = join(dir, "node");
  const modules = join(context, "usr/local/lib/node_modules");
  const binDir = join(context, "usr/local/bin");
  mkdirSync(binDir, { recursive: true });
  copyFileSync(process.execPath, join(binDir, "node"));
  // The Node.js that `npm test` installs has no npm, so `npm root --global` would be wrong.
  const npmCli = realpathSync((await ok("sh", ["-c", "command -v npm"])).trim());
  cpSync(join(npmCli, "../.."), join(modules, "npm"), { recursive: true });
  symlinkSync("../lib/node_modules/npm/bin/npm-cli.js", join(binDir, "npm"));
  // Node.js links to libatomic, which the base image doesn't have.
  const libatomic = (await ok("ldd", [process.execPath])).match(/\/\S+\/libatomic\.so\.1/)?.[0];
  if (libatomic) copyFileSync(libatomic, join(context, "usr/local/lib/libatomic.so.1"));
  writeFileSync(join(context, "Dockerfile"), `FROM ${base}\nCOPY usr /usr\nRUN ldconfig`);
  await ok("docker", ["build", "--quiet", `--tag=${name}`, context]);
}
