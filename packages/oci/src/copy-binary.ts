import { copyFileSync, existsSync, mkdirSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { allCaptures } from "@flotilla/base";
import { run } from "@flotilla/process/command.ts";

/** glibc before 2.34 loads these on the first name lookup, so `ldd` doesn't list them. */
const DLOPENED_LIBRARIES = ["libnss_dns.so.2", "libnss_files.so.2", "libresolv.so.2"];

/**
 * Copies a host binary into /bin of a rootfs, and its shared libraries to the same paths as on the
 * host.
 */
export async function copyBinary(root: string, binary: string): Promise<void> {
  copyFileSync(binary, join(root, "bin", basename(binary)));
  const libraries = await run(["ldd", binary]).then(
    (stdout) => allCaptures(/(\/\S+) \(0x/g, stdout, 1).map(([file]) => file),
    () => [], // ldd fails for static binaries
  );
  const libc = libraries.find((file) => basename(file) === "libc.so.6");
  const dlopened = libc
    ? DLOPENED_LIBRARIES.map((name) => join(dirname(libc), name)).filter(existsSync)
    : [];
  for (const library of [...libraries, ...dlopened]) {
    mkdirSync(join(root, dirname(library)), { recursive: true });
    copyFileSync(library, join(root, library));
  }
}
