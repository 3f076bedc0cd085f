import type { Call, Operand } from "./program.ts";

const SP = 31;
const X8 = 8; // the register for the system call's number
const RESULT = 19;
const STEP = 20;
const SVC = 0xd4000001;
const BRANCH_IF_FAILED = 0x54000002;
const WRITE = 64;
const EXIT_GROUP = 94;

const movz = (rd: number, imm: number) => 0xd2800000 | (imm << 5) | rd;
/** Loads 64 bits by four instructions, 16 bits each, so that the length doesn't depend on the value. */
const load64 = (rd: number, value: number) => {
  const bits = BigInt.asUintN(64, BigInt(value));
  const part = (index: number) => Number((bits >> BigInt(16 * index)) & 0xffffn);
  return [movz(rd, part(0)), ...[1, 2, 3].map((index) => 0xf2800000 | (index << 21) | (part(index) << 5) | rd)];
};
const move = (rd: number, rm: number) => 0xaa0003e0 | (rm << 16) | rd;
const addImmediate = (rd: number, rn: number, imm: number) => 0x91000000 | (imm << 10) | (rn << 5) | rd;

/**
 * Translates system calls to arm64 code. x19 holds the last result, and x20 the number of the step. The stack is the same as on
 * x86-64.
 */
export function assembleArm64(calls: readonly Call[], reportTo: number): Uint8Array {
  const words: number[] = [];
  const exits: number[] = [];
  for (const [step, { number, operands, mayFail }] of calls.entries()) {
    words.push(movz(STEP, step));
    for (const [i, operand] of operands.entries()) words.push(...load(i, operand));
    words.push(movz(X8, number), SVC);
    if (mayFail) continue;
    words.push(0xb13ffc1f, BRANCH_IF_FAILED); // cmn x0, #4095; b.hs failed
    exits.push(words.length - 1);
    words.push(move(RESULT, 0));
  }
  for (const exit of exits) words[exit] = BRANCH_IF_FAILED | ((words.length - exit) << 5);
  words.push(0x4b0003e0, 0xaa008280, 0xf81f0fe0); // neg w0, w0; orr x0, x20, x0, lsl #32; str x0, [sp, #-16]!
  words.push(movz(0, reportTo), addImmediate(1, SP, 0), movz(2, 8), movz(X8, WRITE), SVC);
  words.push(movz(0, 127), movz(X8, EXIT_GROUP), SVC);
  return new Uint8Array(Uint32Array.from(words).buffer);
}

function load(register: number, operand: Operand): number[] {
  if (operand === "@result") return [move(register, RESULT)];
  if (operand === "@arguments") return [addImmediate(register, SP, 16)];
  // ldr x2, [sp]; add x2, sp, x2, lsl #3; add x2, x2, #16
  if (operand === "@environment") return [0xf94003e2, 0x8b226fe2, addImmediate(2, 2, 16)];
  return load64(register, operand);
}
