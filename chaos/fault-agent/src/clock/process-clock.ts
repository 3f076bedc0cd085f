import { closeSync, openSync, readSync, writeSync } from "node:fs";
import type { ProcessId } from "@flotilla/process/proc.ts";
import { buildProgram, dataOf, isFree, KEPT_AT, KEPT_BYTES, PROGRAM_BYTES, REPLACED, readShift, type Shift } from "./program.ts";
import { whileStopped } from "./stopped.ts";
import { readVdso } from "./vdso.ts";

/**
 * Processes read the clock in their vDSO. So a single process gets a wrong clock by other functions in its copy of it: a small program
 * is put behind the library, and each function begins with a jump to it:
 *
 *     clock_gettime:  jmp ───────────┐      behind the library:   until when, how much
 *     gettimeofday:   jmp ───────────┤                            what the jumps replace
 *     time:           jmp ───────────┴────────────────────────▶   the program
 *
 * Children have the change, too, until they run another program. Programs that ask the kernel without the vDSO see the right time.
 */

const JUMP_BYTES = 5;
const ALIGNMENT = 16;
const NO_ROOM = "this kernel's vDSO has no space for the clock patch";

interface Place {
  memory: number;
  /** Address of the program. */
  program: number;
  /** Addresses of the functions, with those of their replacements. */
  functions: { from: number; to: number }[];
}

/**
 * Makes the clock of a process wrong, or changes how wrong it is.
 * @throws Error if the process can't have a wrong clock, or has one by another fault
 */
export function shiftClock(id: ProcessId, shift: Shift, now_s: number): void {
  inProcess(id, (place) => {
    const { memory, program, functions } = place;
    const present = read(memory, program, PROGRAM_BYTES);
    if (isShifted(place)) {
      const other = readShift(present);
      if (other.owner !== shift.owner && other.until_s > now_s) throw new Error(`another fault has changed the clock of process ${id.pid}`);
      writeSync(memory, dataOf(shift), 0, null, program);
      return;
    }
    if (!isFree(present)) throw new Error(NO_ROOM);
    const kept = functions.map(({ from }) => read(memory, from, KEPT_BYTES));
    // The jump replaces several instructions. A thread that has stopped between them would go on in the middle of the jump.
    const isSafe = (address: number) => functions.every(({ from }) => address <= from || address >= from + JUMP_BYTES);
    whileStopped(id, isSafe, () => {
      writeSync(memory, buildProgram(shift, kept), 0, null, program);
      for (const { from, to } of functions) writeSync(memory, jump(from, to), 0, null, from);
    });
  });
}

/** Takes back what a fault has done to the clock of a process. The program stays in its memory, since a thread may be in it. */
export function restoreClock(id: ProcessId, owner: bigint): void {
  inProcess(id, (place) => {
    const { memory, program, functions } = place;
    const present = read(memory, program, PROGRAM_BYTES);
    if (!isShifted(place) || readShift(present).owner !== owner) return;
    const isSafe = () => true;
    whileStopped(id, isSafe, () => {
      for (const [i, { from }] of functions.entries()) writeSync(memory, present, KEPT_AT + i * KEPT_BYTES, JUMP_BYTES, from);
    });
  });
}

/** Opens the memory of a process. */
function inProcess({ pid }: ProcessId, use: (place: Place) => void): void {
  const memory = openSync(`/proc/${pid}/mem`, "r+");
  try {
    const { address, functions, room } = readVdso(pid, memory);
    const start = Math.ceil(room.start / ALIGNMENT) * ALIGNMENT;
    if (start + PROGRAM_BYTES > room.end) throw new Error(NO_ROOM);
    const program = address + start;
    const places = Object.entries(REPLACED).map(([name, at]) => {
      const from = functions.get(name);
      if (from === undefined) throw new Error(`this kernel's vDSO has no function ${name}`);
      return { from: address + from, to: program + at };
    });
    use({ memory, program, functions: places });
  } finally {
    closeSync(memory);
  }
}

function isShifted({ memory, functions }: Place): boolean {
  const { from, to } = functions[0]!;
  return read(memory, from, JUMP_BYTES).equals(jump(from, to));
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
