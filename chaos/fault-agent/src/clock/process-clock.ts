import { closeSync, openSync, readSync, writeSync } from "node:fs";
import type { ProcessId } from "@flotilla/process/proc.ts";
import {
  buildPatch,
  encodeDataSection,
  isFree,
  PATCH_BYTES,
  REPLACED,
  readShift,
  SAVED_BYTES,
  SAVED_OFFSET,
  type Shift,
} from "./program.ts";
import { whileStopped } from "./stopped.ts";
import { readVdso } from "./vdso.ts";

/**
 * Processes read the clock through their vDSO, so one process's clock can be skewed by patching its
 * private copy. The patch is written after the library, and each function's first instruction
 * becomes a jump to it:
 *
 *     clock_gettime:  jmp ───────────┐      after the library:    expiry and offset
 *     gettimeofday:   jmp ───────────┤                            the overwritten bytes
 *     time:           jmp ───────────┴────────────────────────▶   the patch code
 *
 * Forked children inherit the patch until they call exec. Direct system calls bypass it and return
 * the real time.
 */

const JUMP_BYTES = 5;
const ALIGNMENT = 16;
const NO_SPACE = "this kernel's vDSO has no space for the clock patch";

interface PatchSite {
  memory: number;
  /** Address of the patch. */
  patchAddress: number;
  /** The address of each function, and the address of its replacement. */
  functions: { from: number; to: number }[];
}

/**
 * Skews the clock of a process, or updates its skew.
 * @throws Error if the process can't be patched, or another fault has skewed its clock
 */
export function shiftClock(id: ProcessId, shift: Shift, nowSeconds: number): void {
  withPatchSite(id, (site) => {
    const { memory, patchAddress, functions } = site;
    const current = read(memory, patchAddress, PATCH_BYTES);
    if (isShifted(site)) {
      const other = readShift(current);
      if (other.owner !== shift.owner && other.untilSeconds > nowSeconds) {
        throw new Error(`another fault has changed the clock of process ${id.pid}`);
      }
      writeSync(memory, encodeDataSection(shift), 0, null, patchAddress);
      return;
    }
    if (!isFree(current)) throw new Error(NO_SPACE);
    const saved = functions.map(({ from }) => read(memory, from, SAVED_BYTES));
    // The jump overwrites several instructions. A thread stopped between them would resume in the
    // middle of the jump.
    const isSafe = (address: number) =>
      functions.every(({ from }) => address <= from || address >= from + JUMP_BYTES);
    whileStopped(id, isSafe, () => {
      writeSync(memory, buildPatch(shift, saved), 0, null, patchAddress);
      for (const { from, to } of functions) writeSync(memory, jump(from, to), 0, null, from);
    });
  });
}

/**
 * Restores the clock of a process. The patch stays in memory, since a thread may be executing it.
 */
export function restoreClock(id: ProcessId, owner: bigint): void {
  withPatchSite(id, (site) => {
    const { memory, patchAddress, functions } = site;
    const current = read(memory, patchAddress, PATCH_BYTES);
    if (!isShifted(site) || readShift(current).owner !== owner) return;
    const isSafe = () => true;
    whileStopped(id, isSafe, () => {
      for (const [i, { from }] of functions.entries()) {
        writeSync(memory, current, SAVED_OFFSET + i * SAVED_BYTES, JUMP_BYTES, from);
      }
    });
  });
}

/** Opens the memory of a process. */
function withPatchSite({ pid }: ProcessId, use: (site: PatchSite) => void): void {
  const memory = openSync(`/proc/${pid}/mem`, "r+");
  try {
    const { address, functions, free } = readVdso(pid, memory);
    const start = Math.ceil(free.start / ALIGNMENT) * ALIGNMENT;
    if (start + PATCH_BYTES > free.end) throw new Error(NO_SPACE);
    const patchAddress = address + start;
    const jumps = Object.entries(REPLACED).map(([name, at]) => {
      const from = functions.get(name);
      if (from === undefined) throw new Error(`this kernel's vDSO has no function ${name}`);
      return { from: address + from, to: patchAddress + at };
    });
    use({ memory, patchAddress, functions: jumps });
  } finally {
    closeSync(memory);
  }
}

function isShifted({ memory, functions }: PatchSite): boolean {
  const [first] = functions;
  return (
    first !== undefined && read(memory, first.from, JUMP_BYTES).equals(jump(first.from, first.to))
  );
}

/** Returns the instruction `jmp` with a relative address. */
function jump(from: number, to: number): Buffer {
  const bytes = Buffer.of(0xe9, 0, 0, 0, 0);
  bytes.writeInt32LE(to - (from + JUMP_BYTES), 1);
  return bytes;
}

function read(memory: number, address: number, length: number): Buffer {
  const bytes = Buffer.alloc(length);
  readSync(memory, bytes, 0, length, address);
  return bytes;
}
