import { readFileSync, readSync } from "node:fs";
import { captures } from "@flotilla/base";

/**
 * The vDSO of a process (vdso(7)): a small library that the kernel maps into each process, so that
 * it can read the clock without a system call. The mapping is copy-on-write.
 */
export interface Vdso {
  /** The vDSO's address in the process. */
  address: number;
  /** The offsets of the vDSO's functions, by name. */
  functions: ReadonlyMap<string, number>;
  /** The unused space in the vDSO's last page, after the library. */
  free: { start: number; end: number };
}

const ELF_64 = 2;
const PT_LOAD = 1;
const PT_DYNAMIC = 2;
const DT_NULL = 0;
const DT_STRTAB = 5;
const DT_SYMTAB = 6;
const SEGMENT_BYTES = 56;
const SYMBOL_BYTES = 24;

/**
 * Locates the vDSO of a process.
 * @param memory file descriptor of /proc/PID/mem
 * @throws Error if it has none, or a 32-bit one
 */
export function readVdso(pid: number, memory: number): Vdso {
  const range = captures(
    /^([0-9a-f]+)-([0-9a-f]+) .*\[vdso\]$/m,
    readFileSync(`/proc/${pid}/maps`, "utf8"),
    2,
  );
  if (!range) throw new Error(`process ${pid} has no vDSO, in which its clock could be changed`);
  const address = Number.parseInt(range[0], 16);
  const end = Number.parseInt(range[1], 16);
  const image = Buffer.alloc(end - address);
  readSync(memory, image, 0, image.length, address);
  if (image[4] !== ELF_64) {
    throw new Error(`process ${pid} runs a 32-bit binary, whose clock can't be changed`);
  }
  return {
    address,
    functions: readFunctionAddresses(image),
    free: { start: computeImageLength(image), end: image.length },
  };
}

const offset = (image: Buffer, at: number): number => Number(image.readBigUInt64LE(at));

/** Returns the function addresses by name. In a vDSO, virtual addresses equal file offsets. */
function readFunctionAddresses(image: Buffer): Map<string, number> {
  const dynamic = readSegments(image).find(({ type }) => type === PT_DYNAMIC);
  if (!dynamic) throw new Error("the vDSO has no dynamic segment");
  const entries = new Map<number, number>();
  for (let at = dynamic.start; offset(image, at) !== DT_NULL; at += 16) {
    entries.set(offset(image, at), offset(image, at + 8));
  }
  const symbols = entries.get(DT_SYMTAB);
  const names = entries.get(DT_STRTAB);
  if (symbols === undefined || names === undefined) throw new Error("the vDSO has no symbol table");
  const found = new Map<string, number>();
  // Linkers put the string table right after the symbol table.
  for (let at = symbols; at + SYMBOL_BYTES <= names; at += SYMBOL_BYTES) {
    const name = names + image.readUInt32LE(at);
    found.set(image.toString("latin1", name, image.indexOf(0, name)), offset(image, at + 8));
  }
  return found;
}

/** Returns the length of the library, including the section header table at its end. */
function computeImageLength(image: Buffer): number {
  const sectionTable = offset(image, 40); // e_shoff
  const sectionHeaderBytes = image.readUInt16LE(58); // e_shentsize
  const sectionCount = image.readUInt16LE(60); // e_shnum
  const sections = sectionTable + sectionHeaderBytes * sectionCount;
  const segments = readSegments(image).filter(({ type }) => type === PT_LOAD);
  return Math.max(sections, ...segments.map(({ start, length }) => start + length));
}

function readSegments(image: Buffer): { type: number; start: number; length: number }[] {
  const table = offset(image, 32); // e_phoff
  const segmentCount = image.readUInt16LE(56); // e_phnum
  return Array.from({ length: segmentCount }, (_, i) => {
    const at = table + i * SEGMENT_BYTES;
    return {
      type: image.readUInt32LE(at),
      start: offset(image, at + 8),
      length: offset(image, at + 32),
    };
  });
}
