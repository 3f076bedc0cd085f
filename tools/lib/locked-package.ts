import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ROOT, readText } from "./repository.ts";

/**
 * Downloads a file of a package that is in the lock file, but that npm doesn't install because it
 * is for another architecture.
 * @throws Error if the download fails, or doesn't match the hash in the lock file
 */
export function downloadFromPackage(name: string, path: string): Buffer {
  const { version, integrity } = JSON.parse(readText("package-lock.json")).packages[
    `node_modules/${name}`
  ];
  const spec = `${name}@${version}`;
  const downloads = mkdtempSync(join(tmpdir(), "flotilla-package-"));
  try {
    const args = ["pack", "--json", "--prefer-offline", "--pack-destination", downloads, spec];
    const [tarball] = JSON.parse(execFileSync("npm", args, { cwd: ROOT, encoding: "utf8" }));
    if (tarball.integrity !== integrity) {
      throw new Error(`${spec} doesn't match its hash in package-lock.json`);
    }
    execFileSync("tar", ["-xzf", tarball.filename, `package/${path}`], { cwd: downloads });
    return readFileSync(join(downloads, "package", path));
  } finally {
    rmSync(downloads, { recursive: true });
  }
}
