import { systemCalls } from "../launcher/system-calls.ts";

/** A system call argument: a number, a pointer to a buffer that the kernel may modify, or the result of the first call. */
export type Argument = number | Uint8Array | "@first";

export interface SystemCall {
  call: string;
  arguments: readonly Argument[];
}

const HEADER_BYTES = 64;
const SEGMENT_BYTES = 56;
const CODE_AT = 0x1000;
/** The writable segment starts on its own page. Some arm64 kernels use pages of this size. */
const DATA_AT = 0x10000;
const PAGE_BYTES = 0x10000;
const READ_EXECUTE = 5;
const READ_WRITE = 6;
const PT_LOAD = 1;
const PT_DYNAMIC = 2;
const PT_GNU_STACK = 0x6474e551;
const DT_NULL = 0;
const DT_HASH = 4;
const DT_STRTAB = 5;
const DT_SYMTAB = 6;
const DT_STRSZ = 10;
const DT_SYMENT = 11;
const DT_INIT = 12;
const ENTRY_BYTES = 16;
/** A symbol table with only the mandatory null symbol, and its hash table. */
const SYMBOLS = Buffer.alloc(24);
const HASHES = Buffer.from(Uint32Array.of(1, 1, 0, 0).buffer);

/**
 * Builds a shared library that makes system calls when it is loaded (ELF-64; System V ABI, chapters 4 and 5). Its initialization
 * function makes them, in the thread that loads it.
 */
export function buildLibrary(arch: string, calls: readonly SystemCall[]): Buffer {
  const data = new Data(DATA_AT + 7 * ENTRY_BYTES);
  const symbolsAt = data.append(SYMBOLS);
  const dynamic = [
    [DT_HASH, data.append(HASHES)],
    [DT_STRTAB, symbolsAt],
    [DT_SYMTAB, symbolsAt],
    [DT_STRSZ, 1],
    [DT_SYMENT, SYMBOLS.length],
    [DT_INIT, CODE_AT],
    [DT_NULL, 0],
  ] as const;
  const code = (arch === "x64" ? x64 : arm64)(calls, systemCalls(arch), data);
  const file = Buffer.alloc(data.end);
  file.set([0x7f, 0x45, 0x4c, 0x46, 2, 1, 1]); // ELF, 64 bit, little-endian, version 1
  file.writeUInt16LE(3, 16); // ET_DYN
  file.writeUInt16LE(arch === "x64" ? 62 : 183, 18);
  file.writeUInt32LE(1, 20);
  file.writeBigUInt64LE(BigInt(HEADER_BYTES), 32);
  file.writeUInt16LE(HEADER_BYTES, 52);
  file.writeUInt16LE(SEGMENT_BYTES, 54);
  const segments = [
    [PT_LOAD, READ_EXECUTE, 0, CODE_AT + code.length, PAGE_BYTES],
    [PT_LOAD, READ_WRITE, DATA_AT, data.end - DATA_AT, PAGE_BYTES],
    [PT_DYNAMIC, READ_WRITE, DATA_AT, dynamic.length * ENTRY_BYTES, 8],
    [PT_GNU_STACK, READ_WRITE, 0, 0, 16], // without it, the stack would have to be executable
  ] as const;
  file.writeUInt16LE(segments.length, 56);
  for (const [i, [type, flags, at, size, alignment]] of segments.entries()) {
    const offset = HEADER_BYTES + i * SEGMENT_BYTES;
    file.writeUInt32LE(type, offset);
    file.writeUInt32LE(flags, offset + 4);
    for (const [n, value] of [at, at, at, size, size, alignment].entries()) file.writeBigUInt64LE(BigInt(value), offset + 8 + 8 * n);
  }
  file.set(code, CODE_AT);
  for (const [i, entry] of dynamic.entries()) {
    for (const [n, value] of entry.entries()) file.writeBigUInt64LE(BigInt(value), DATA_AT + i * ENTRY_BYTES + 8 * n);
  }
  for (const { at, bytes } of data.parts) file.set(bytes, at);
  return file;
}

/** The bytes to which system calls get pointers. */
class Data {
  readonly parts: { at: number; bytes: Uint8Array }[] = [];
  end: number;

  constructor(start: number) {
    this.end = start;
  }

  append(bytes: Uint8Array): number {
    const at = this.end;
    this.parts.push({ at, bytes });
    this.end += bytes.length + (-bytes.length & 7);
    return at;
  }
}

type Numbers = ReadonlyMap<string, number>;

function syscallNumber(numbers: Numbers, call: string): number {
  const number = numbers.get(call);
  if (number === undefined) throw new Error(`unknown system call ${call}`);
  return number;
}

const u32 = (value: number) => [value & 0xff, (value >>> 8) & 0xff, (value >>> 16) & 0xff, (value >>> 24) & 0xff];

/** For rdi, rsi and rdx: `mov register, imm32`, `lea register, [rip+disp32]` and `mov register, r8`. */
const X64_REGISTERS = [
  { number: [0xbf], pointer: [0x48, 0x8d, 0x3d], first: [0x4c, 0x89, 0xc7] },
  { number: [0xbe], pointer: [0x48, 0x8d, 0x35], first: [0x4c, 0x89, 0xc6] },
  { number: [0xba], pointer: [0x48, 0x8d, 0x15], first: [0x4c, 0x89, 0xc2] },
];

function x64(calls: readonly SystemCall[], numbers: Numbers, data: Data): Uint8Array {
  const code: number[] = [];
  for (const [step, { call, arguments: values }] of calls.entries()) {
    for (const [i, value] of values.entries()) {
      const register = X64_REGISTERS[i];
      if (!register) throw new Error("too many system call arguments");
      if (value === "@first") code.push(...register.first);
      else if (typeof value === "number") code.push(...register.number, ...u32(value));
      else code.push(...register.pointer, ...u32(data.append(value) - (CODE_AT + code.length + 7)));
    }
    code.push(0xb8, ...u32(syscallNumber(numbers, call)), 0x0f, 0x05); // mov eax, number; syscall
    if (step === 0) code.push(0x49, 0x89, 0xc0); // mov r8, rax
  }
  return Uint8Array.from([...code, 0xc3]); // ret
}

function arm64(calls: readonly SystemCall[], numbers: Numbers, data: Data): Uint8Array {
  const words: number[] = [];
  const number = (register: number, value: number) => [
    0xd2800000 | ((value & 0xffff) << 5) | register, // movz register, low half
    0xf2a00000 | ((value >>> 16) << 5) | register, // movk register, high half, lsl #16
  ];
  for (const [step, { call, arguments: values }] of calls.entries()) {
    for (const [register, value] of values.entries()) {
      if (value === "@first")
        words.push(0xaa0903e0 | register); // mov register, x9
      else if (typeof value === "number") words.push(...number(register, value));
      else {
        const distance = data.append(value) - (CODE_AT + 4 * words.length);
        words.push(0x10000000 | ((distance & 3) << 29) | ((distance >> 2) << 5) | register); // adr register, distance
      }
    }
    words.push(...number(8, syscallNumber(numbers, call)), 0xd4000001); // svc #0
    if (step === 0) words.push(0xaa0003e9); // mov x9, x0
  }
  return new Uint8Array(Uint32Array.from([...words, 0xd65f03c0]).buffer); // ret
}
