import { copyFileSync, existsSync, mkdirSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { run } from "@flotilla/process/command.ts";

/** C libraries before glibc 2.34 load these when a program looks up a name, so `ldd` doesn't list them. */
const LOADED_LATER = ["libnss_dns.so.2", "libnss_files.so.2", "libresolv.so.2"];

/** Copies a program of this machine into /bin of a root folder, and the libraries that it loads to where they are here. */
export async function copyProgram(root: string, program: string): Promise<void> {
  copyFileSync(program, join(root, "bin", basename(program)));
  const libraries = await run(["ldd", program]).then(
    (stdout) => [...stdout.matchAll(/(\/\S+) \(0x/g)].map(([, file]) => file!),
    () => [], // ldd fails for programs without libraries
  );
  const libc = libraries.find((file) => basename(file) === "libc.so.6");
  const later = libc ? LOADED_LATER.map((name) => join(dirname(libc), name)).filter(existsSync) : [];
  for (const library of [...libraries, ...later]) {
    mkdirSync(join(root, dirname(library)), { recursive: true });
    copyFileSync(library, join(root, library));
  }
}
