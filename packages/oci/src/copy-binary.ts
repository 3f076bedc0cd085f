import { closeSync, copyFileSync, existsSync, mkdirSync, openSync, readSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { allCaptures } from "@flotilla/base";
import { run } from "@flotilla/process/command.ts";

/** glibc before 2.34 loads these on the first name lookup, so `ldd` doesn't list them. */
const DLOPENED_LIBRARIES = ["libnss_dns.so.2", "libnss_files.so.2", "libresolv.so.2"];
/** The start of a 64-bit, little-endian ELF file, which is the format on amd64 and arm64. */
const ELF_IDENTIFICATION = "\x7fELF\x02\x01";
const ELF_HEADER_BYTES = 64;
/** The type of the program header that names the dynamic loader. */
const PT_INTERP = 3;

/**
 * Copies a host binary into /bin of a rootfs, and its dynamic loader and shared libraries to the
 * same paths as on the host.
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
  // ldd doesn't list the loader of a position-independent binary that needs no library.
  const loader = readLoaderPath(binary);
  for (const library of new Set([...(loader ? [loader] : []), ...libraries, ...dlopened])) {
    mkdirSync(join(root, dirname(library)), { recursive: true });
    copyFileSync(library, join(root, library));
  }
}

/**
 * Returns the path of a binary's dynamic loader, or undefined for a static binary or a script. The
 * offsets are those of Elf64_Ehdr and Elf64_Phdr in elf(5).
 */
function readLoaderPath(binary: string): string | undefined {
  const file = openSync(binary, "r");
  const read = (position: number, length: number) => {
    const buffer = Buffer.alloc(length);
    readSync(file, buffer, { position });
    return buffer;
  };

  try {
    const header = read(0, ELF_HEADER_BYTES);
    if (!header.toString("latin1").startsWith(ELF_IDENTIFICATION)) return undefined;
    const tableOffset = Number(header.readBigUInt64LE(32));
    const entryBytes = header.readUInt16LE(54);
    const entryCount = header.readUInt16LE(56);

    for (let index = 0; index < entryCount; index++) {
      const entry = read(tableOffset + index * entryBytes, entryBytes);
      if (entry.readUInt32LE(0) !== PT_INTERP) continue;
      const pathOffset = Number(entry.readBigUInt64LE(8));
      const pathBytes = Number(entry.readBigUInt64LE(32));
      return read(pathOffset, pathBytes).toString().split("\0")[0];
    }
    return undefined;
  } finally {
    closeSync(file);
  }
}
