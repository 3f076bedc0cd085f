import { readFileSync, readSync } from "node:fs";
import { captures } from "@flotilla/base";

/**
 * The vDSO of a process (vdso(7)): a small library that the kernel puts into each process, with which programs read the clock without
 * a system call. Each process has a copy of its own as soon as somebody writes to it.
 */
export interface Vdso {
  /** Its address in the process. */
  address: number;
  /** Where its functions begin, counted from its address. */
  functions: ReadonlyMap<string, number>;
  /** Where its last page has room behind the library. */
  room: { start: number; end: number };
}

const ELF_64 = 2;
const [PT_LOAD, PT_DYNAMIC] = [1, 2];
const [DT_NULL, DT_STRTAB, DT_SYMTAB] = [0, 5, 6];
const SEGMENT_BYTES = 56;
const SYMBOL_BYTES = 24;

/**
 * Finds the vDSO of a process.
 * @param memory descriptor of the process's memory
 * @throws Error if it has none, or one for programs with 32 bits
 */
export function readVdso(pid: number, memory: number): Vdso {
  const range = captures(/^([0-9a-f]+)-([0-9a-f]+) .*\[vdso\]$/m, readFileSync(`/proc/${pid}/maps`, "utf8"), 2);
  if (!range) throw new Error(`process ${pid} has no vDSO, in which its clock could be changed`);
  const [address, end] = [Number.parseInt(range[0], 16), Number.parseInt(range[1], 16)];
  const image = Buffer.alloc(end - address);
  readSync(memory, image, 0, image.length, address);
  if (image[4] !== ELF_64) throw new Error(`process ${pid} runs a 32-bit binary, whose clock can't be changed`);
  return { address, functions: functionsOf(image), room: { start: lengthOf(image), end: image.length } };
}

const offset = (image: Buffer, at: number): number => Number(image.readBigUInt64LE(at));

/** Returns the addresses of all functions by their names. Addresses and places in the file are the same in a vDSO. */
function functionsOf(image: Buffer): Map<string, number> {
  const dynamic = segmentsOf(image).find(({ type }) => type === PT_DYNAMIC)!;
  const entries = new Map<number, number>();
  for (let at = dynamic.start; offset(image, at) !== DT_NULL; at += 16) entries.set(offset(image, at), offset(image, at + 8));
  const [symbols, names] = [entries.get(DT_SYMTAB)!, entries.get(DT_STRTAB)!];
  const found = new Map<string, number>();
  // Linkers put the names behind the symbols.
  for (let at = symbols; at + SYMBOL_BYTES <= names; at += SYMBOL_BYTES) {
    const name = names + image.readUInt32LE(at);
    found.set(image.toString("latin1", name, image.indexOf(0, name)), offset(image, at + 8));
  }
  return found;
}

/** Returns the length of the library, with the table of sections at its end. */
function lengthOf(image: Buffer): number {
  const sections = offset(image, 40) + image.readUInt16LE(58) * image.readUInt16LE(60);
  const segments = segmentsOf(image).filter(({ type }) => type === PT_LOAD);
  return Math.max(sections, ...segments.map(({ start, length }) => start + length));
}

function segmentsOf(image: Buffer): { type: number; start: number; length: number }[] {
  const table = offset(image, 32);
  return Array.from({ length: image.readUInt16LE(56) }, (_, i) => {
    const at = table + i * SEGMENT_BYTES;
    return { type: image.readUInt32LE(at), start: offset(image, at + 8), length: offset(image, at + 32) };
  });
}
