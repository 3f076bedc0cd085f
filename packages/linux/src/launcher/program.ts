import { assembleArm64 } from "./arm64.ts";
import { CODE_ADDRESS, elfFile } from "./elf.ts";
import { type Machine, systemCalls } from "./system-calls.ts";
import { assembleX64 } from "./x64.ts";

/** What a system call gets: a number, a pointer to a text or to bytes, or something that is only known when the program runs. */
export type Argument =
  | number
  | string
  | Uint8Array
  /** The result of the last successful call. */
  | "@result"
  /** Pointers to the program's own arguments after its name, and to its environment. */
  | "@arguments"
  | "@environment"
  /** A pointer to a struct sock_fprog with this filter. */
  | { filter: Uint8Array }
  /** A pointer to a list of pointers to these texts, which ends with 0. execve(2) takes an environment in this form. */
  | { texts: readonly string[] };

export interface Step {
  call: string;
  arguments: Argument[];
  /** Whether the program goes on if this call fails. By default it reports the error and exits. */
  mayFail?: boolean;
  /** What the step does, for the message if it fails. */
  what?: string;
}

/** A text that isn't one of the special arguments. */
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
 * Builds a small executable that makes the given system calls one after another. It starts containers: each of these calls would
 * otherwise need a program such as setpriv(1), and for some, such as seccomp(2), no common program exists.
 *
 * If a call fails, the program writes 8 bytes to descriptor `reportTo` and exits with 127: the number of the step, counted from 0,
 * and the error number, both as 32-bit integers.
 */
export function buildProgram(machine: string, steps: readonly Step[], reportTo: number): Buffer {
  const numbers = systemCalls(machine);
  const assemble = machine === "x64" ? assembleX64 : assembleArm64;
  // The data follows the code, whose length doesn't depend on addresses. So the first pass finds out where the data begins.
  const { calls } = layOut(steps, numbers, 0);
  const length = assemble(calls, reportTo).length;
  const final = layOut(steps, numbers, CODE_ADDRESS + length);
  return elfFile({ machine: machine as Machine, code: Buffer.concat([assemble(final.calls, reportTo), final.data]) });
}

/** Places the data of all steps at the address `base`. */
function layOut(steps: readonly Step[], numbers: ReadonlyMap<string, number>, base: number): { calls: Call[]; data: Buffer } {
  const parts: Uint8Array[] = [];
  let size = 0;
  const place = (bytes: Uint8Array): number => {
    const at = size;
    const padding = -bytes.length & 7;
    parts.push(bytes, Buffer.alloc(padding));
    size += bytes.length + padding;
    return base + at;
  };
  const operand = (argument: Argument): Operand => {
    if (typeof argument === "number" || argument === "@result" || argument === "@arguments" || argument === "@environment") return argument;
    if (typeof argument === "string") return place(text(argument));
    if (argument instanceof Uint8Array) return place(argument);
    if ("texts" in argument) {
      const pointers = argument.texts.map((one) => BigInt(place(text(one))));
      return place(Buffer.from(BigUint64Array.from([...pointers, 0n]).buffer));
    }
    const program = Buffer.alloc(16);
    program.writeUInt16LE(argument.filter.length / FILTER_INSTRUCTION_BYTES, 0);
    program.writeBigUInt64LE(BigInt(place(argument.filter)), 8);
    return place(program);
  };
  const calls = steps.map((step): Call => {
    const number = numbers.get(step.call);
    if (number === undefined) throw new Error(`unknown system call ${step.call}`);
    return { number, operands: step.arguments.map(operand), mayFail: step.mayFail ?? false };
  });
  return { calls, data: Buffer.concat(parts) };
}
