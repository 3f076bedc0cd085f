/**
 * The RE2 library only reports whether a string matches. To find the position of a match and its
 * groups, we run its compiled program as a Pike VM (Russ Cox, "Regular Expression Matching: the
 * Virtual Machine Approach").
 */
import type { RE2JS } from "@bufbuild/re2";

const WORK_PER_POSITION = 25;
const WORK_PER_THREAD = 5;

export interface SearchOptions {
  /** Receives the work of each step, in characters read, and may throw to abort the search. */
  meter?: { work(amount: number): void };
  /** The number of the last group whose position is wanted. */
  lastGroup?: number;
}

export interface Match {
  start: number;
  end: number;
  /** Group n starts at index 2n and ends at index 2n + 1, if it took part in the match. */
  captures: readonly (number | undefined)[];
}

interface Instruction {
  op: number;
  out: number;
  arg: number;
  matchRune(rune: number): boolean;
}
interface Program {
  start: number;
  getInst(pc: number): Instruction;
  numInst(): number;
}

/** The instruction codes of RE2 programs, in the order of Go's regexp/syntax. */
const ALT = 1;
const ALT_MATCH = 2;
const CAPTURE = 3;
const EMPTY_WIDTH = 4;
const FAIL = 5;
const MATCH = 6;
const NOP = 7;
const RUNE = 8;
const RUNE1 = 9;
const RUNE_ANY = 10;
const RUNE_ANY_NOT_NL = 11;
const NEWLINE = 10;

interface Thread {
  pc: number;
  start: number;
  captures: Match["captures"];
}

/** Returns the leftmost match. If several begin there, it is the one that the pattern prefers. */
export function findFrom(
  compiled: RE2JS,
  runes: readonly number[],
  from: number,
  { meter, lastGroup = 0 }: SearchOptions,
): Match | undefined {
  const program = compiled.re2().prog as Program;
  let threads: Thread[] = [];
  let best: Match | undefined;

  for (let at = from; at <= runes.length; at++) {
    meter?.work(WORK_PER_POSITION + (program.numInst() >> 3));
    const seen = new Uint8Array(program.numInst());
    const current: Thread[] = [];
    for (const thread of threads) addThreads(program, thread, at, runes, lastGroup, seen, current);
    if (!best) {
      addThreads(
        program,
        { pc: program.start, start: at, captures: [] },
        at,
        runes,
        lastGroup,
        seen,
        current,
      );
    }

    if (current.length === 0) {
      if (best) return best;
      threads = [];
      continue;
    }

    meter?.work(WORK_PER_THREAD * current.length);
    threads = [];
    for (const { pc, start, captures } of current) {
      const instruction = program.getInst(pc);
      if (instruction.op === MATCH) {
        best = { start, end: at, captures };
        break; // the remaining threads have a lower priority
      }
      const rune = runes[at];
      if (rune !== undefined && matchesRune(instruction, rune)) {
        threads.push({ pc: instruction.out, start, captures });
      }
    }
    if (best && threads.length === 0) return best;
  }

  return best;
}

function withCapture(captures: Match["captures"], index: number, at: number): Match["captures"] {
  const changed = captures.slice();
  changed[index] = at;
  return changed;
}

function matchesRune(instruction: Instruction, rune: number): boolean {
  if (instruction.op === RUNE_ANY) return true;
  if (instruction.op === RUNE_ANY_NOT_NL) return rune !== NEWLINE;
  return (instruction.op === RUNE || instruction.op === RUNE1) && instruction.matchRune(rune);
}

/**
 * Adds all threads that can be reached from `first` without reading a character, in the order of
 * their priority.
 */
function addThreads(
  program: Program,
  first: Thread,
  at: number,
  runes: readonly number[],
  lastGroup: number,
  seen: Uint8Array,
  out: Thread[],
): void {
  const stack = [first];

  for (let thread = stack.pop(); thread; thread = stack.pop()) {
    const { pc, start, captures } = thread;
    if (seen[pc]) continue;
    seen[pc] = 1;

    const instruction = program.getInst(pc);
    switch (instruction.op) {
      case ALT:
      case ALT_MATCH:
        stack.push(
          { pc: instruction.arg, start, captures },
          { pc: instruction.out, start, captures },
        );
        break;
      case CAPTURE: {
        const isSelected = instruction.arg >> 1 <= lastGroup;
        stack.push({
          pc: instruction.out,
          start,
          captures: isSelected ? withCapture(captures, instruction.arg, at) : captures,
        });
        break;
      }
      case NOP:
        stack.push({ pc: instruction.out, start, captures });
        break;
      case EMPTY_WIDTH:
        if ((instruction.arg & ~conditions(runes, at)) === 0) {
          stack.push({ pc: instruction.out, start, captures });
        }
        break;
      case FAIL:
        break;
      default:
        out.push(thread);
    }
  }
}

/**
 * Returns the conditions that hold at this position, as bits of Go's syntax.EmptyOp: begin or end
 * of a line or the text, and whether there is a word boundary.
 */
function conditions(runes: readonly number[], at: number): number {
  const before = runes[at - 1];
  const after = runes[at];
  let bits = 0;
  if (before === undefined || before === NEWLINE) bits |= 1;
  if (after === undefined || after === NEWLINE) bits |= 2;
  if (before === undefined) bits |= 4;
  if (after === undefined) bits |= 8;
  return bits | (isWord(before) !== isWord(after) ? 16 : 32);
}

const isWord = (rune: number | undefined): boolean =>
  rune !== undefined && rune < 128 && /\w/.test(String.fromCharCode(rune));
