import { assembleArm64 } from "./arm64.ts";
import { CODE_ADDRESS, elfFile } from "./elf.ts";
import { type Architecture, systemCalls } from "./system-calls.ts";
import { assembleX64 } from "./x64.ts";

/** A system call argument: a number, a pointer to a string or bytes, or a value known only at run time. */
export type Argument =
  | number
  | string
  | Uint8Array
  /** The result of the last successful call. */
  | "@result"
  /** Pointers to the launcher's argv (without argv[0]) and envp. */
  | "@arguments"
  | "@environment"
  /** A pointer to a struct sock_fprog with this filter. */
  | { filter: Uint8Array }
  /** A pointer to a null-terminated array of strings, as execve(2) takes for the environment. */
  | { texts: readonly string[] };

export interface Step {
  call: string;
  arguments: Argument[];
  /** Whether to continue if this call fails. By default the launcher reports the error and exits. */
  mayFail?: boolean;
  /** Describes the step in error messages. */
  what?: string;
}

/** A NUL-terminated string that can't be mistaken for one of the special arguments. */
export const text = (value: string): Uint8Array => Buffer.from(`${value}\0`);

export type Operand = number | "@result" | "@arguments" | "@environment";

/** A step in the form that the assemblers need. All pointers are numbers. */
export interface Call {
  number: number;
  operands: Operand[];
  mayFail: boolean;
}

const FILTER_INSTRUCTION_BYTES = 8;

/**
 * Builds a small executable that makes the given system calls in order. It is used to launch containers: each call would otherwise need a
 * helper such as setpriv(1), and for some, such as seccomp(2), no common helper exists.
 *
 * If a call fails, it writes the zero-based step number and errno as two 32-bit integers to fd `reportTo` and exits with 127.
 */
export function buildProgram(arch: string, steps: readonly Step[], reportTo: number): Buffer {
  const numbers = systemCalls(arch);
  const assemble = arch === "x64" ? assembleX64 : assembleArm64;
  // The data follows the code, whose length doesn't depend on addresses. So the first pass finds out where the data begins.
  const { calls } = layOut(steps, numbers, 0);
  const length = assemble(calls, reportTo).length;
  const final = layOut(steps, numbers, CODE_ADDRESS + length);
  return elfFile({ arch: arch as Architecture, code: Buffer.concat([assemble(final.calls, reportTo), final.data]) });
}

/** Places the data of all steps at the address `base`. */
function layOut(steps: readonly Step[], numbers: ReadonlyMap<string, number>, base: number): { calls: Call[]; data: Buffer } {
  const parts: Uint8Array[] = [];
  let size = 0;
  const append = (bytes: Uint8Array): number => {
    const at = size;
    const padding = -bytes.length & 7;
    parts.push(bytes, Buffer.alloc(padding));
    size += bytes.length + padding;
    return base + at;
  };
  const operand = (argument: Argument): Operand => {
    if (typeof argument === "number" || argument === "@result" || argument === "@arguments" || argument === "@environment") return argument;
    if (typeof argument === "string") return append(text(argument));
    if (argument instanceof Uint8Array) return append(argument);
    if ("texts" in argument) {
      const pointers = argument.texts.map((one) => BigInt(append(text(one))));
      return append(Buffer.from(BigUint64Array.from([...pointers, 0n]).buffer));
    }
    const program = Buffer.alloc(16);
    program.writeUInt16LE(argument.filter.length / FILTER_INSTRUCTION_BYTES, 0);
    program.writeBigUInt64LE(BigInt(append(argument.filter)), 8);
    return append(program);
  };
  const calls = steps.map((step): Call => {
    const number = numbers.get(step.call);
    if (number === undefined) throw new Error(`unknown system call ${step.call}`);
    return { number, operands: step.arguments.map(operand), mayFail: step.mayFail ?? false };
  });
  return { calls, data: Buffer.concat(parts) };
}
