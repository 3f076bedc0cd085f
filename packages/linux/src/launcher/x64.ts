import type { Call, Operand } from "./program.ts";

/** For rdi, rsi, rdx, r10, r8 and r9, which pass the arguments: the start of `mov register, imm64`, and `mov register, rbx`. */
const REGISTERS = [
  { load: [0x48, 0xbf], fromRbx: [0x48, 0x89, 0xdf] },
  { load: [0x48, 0xbe], fromRbx: [0x48, 0x89, 0xde] },
  { load: [0x48, 0xba], fromRbx: [0x48, 0x89, 0xda] },
  { load: [0x49, 0xba], fromRbx: [0x49, 0x89, 0xda] },
  { load: [0x49, 0xb8], fromRbx: [0x49, 0x89, 0xd8] },
  { load: [0x49, 0xb9], fromRbx: [0x49, 0x89, 0xd9] },
];

const u32 = (value: number) => [value & 0xff, (value >>> 8) & 0xff, (value >>> 16) & 0xff, (value >>> 24) & 0xff];
const u64 = (value: number) => [...Buffer.from(new BigInt64Array([BigInt(value)]).buffer)];
const movEax = (value: number) => [0xb8, ...u32(value)];
const SYSCALL = [0x0f, 0x05];
const WRITE = 1;
const EXIT_GROUP = 231;

/**
 * Translates system calls to x86-64 code. rbx holds the last result, and r12d the number of the step. At the start the stack has
 * argc, the pointers to the arguments, 0, and the pointers to the environment.
 */
export function assembleX64(calls: readonly Call[], reportTo: number): Uint8Array {
  const code: number[] = [];
  const exits: number[] = [];
  for (const [step, { number, operands, mayFail }] of calls.entries()) {
    code.push(0x41, 0xbc, ...u32(step)); // mov r12d, step
    for (const [i, operand] of operands.entries()) code.push(...load(i, operand));
    code.push(...movEax(number), ...SYSCALL);
    if (mayFail) continue;
    code.push(0x48, 0x3d, ...u32(-4095), 0x0f, 0x83, 0, 0, 0, 0); // cmp rax, -4095; jae failed
    exits.push(code.length);
    code.push(0x48, 0x89, 0xc3); // mov rbx, rax
  }
  for (const exit of exits) code.splice(exit - 4, 4, ...u32(code.length - exit));
  code.push(0xf7, 0xd8, 0x48, 0xc1, 0xe0, 32, 0x4c, 0x09, 0xe0, 0x50); // neg eax; shl rax, 32; or rax, r12; push rax
  code.push(0x48, 0x89, 0xe6, 0xbf, ...u32(reportTo), 0xba, ...u32(8), ...movEax(WRITE), ...SYSCALL); // mov rsi, rsp; edi; edx
  code.push(0xbf, ...u32(127), ...movEax(EXIT_GROUP), ...SYSCALL);
  return Uint8Array.from(code);
}

function load(index: number, operand: Operand): number[] {
  const register = REGISTERS[index];
  if (!register) throw new Error("too many system call arguments");
  if (operand === "@result") return register.fromRbx;
  if (operand === "@arguments") return [0x48, 0x8d, 0x74, 0x24, 16]; // lea rsi, [rsp+16]
  if (operand === "@environment") return [0x48, 0x8b, 0x14, 0x24, 0x48, 0x8d, 0x54, 0xd4, 16]; // mov rdx, [rsp]; lea rdx, [rsp+rdx*8+16]
  return [...register.load, ...u64(operand)];
}
