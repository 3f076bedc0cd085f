/** The offset that the patch adds to the time, and its expiry. */
export interface Shift {
  /** Unix time in seconds at which the skew expires, even if it is never reverted. */
  until_s: number;
  offset_ms: number;
  /** Identifies the fault that owns the patch. */
  owner: bigint;
}

/** The replaced vDSO functions, and the offsets of their replacements in the patch. */
export const REPLACED = { __vdso_clock_gettime: 0x40, __vdso_gettimeofday: 0x65, __vdso_time: 0xab } as const;

/** The offset in the patch at which the overwritten first bytes of each function are saved. */
export const SAVED_OFFSET = 0x28;
export const SAVED_BYTES = 8;
const DATA_BYTES = 0x40;

/**
 * x86-64 machine code that gets the time with a system call and adds the offset. It may only use caller-saved registers (System V ABI,
 * chapter 3.2). CLOCK_REALTIME is clock 0, and CLOCK_REALTIME_COARSE is clock 5.
 */
const CODE = `
  b8e4000000       clock_gettime(clock: edi, time: rsi):  mov eax, 228
  0f05             syscall
  85c0 755f        if (eax != 0) goto done
  83ff05 7404      if (edi == 5) goto real
  85ff 7556        if (edi != 0) goto done
  4889f7           real:  mov rdi, rsi
  488b15b2ffffff   mov rdx, [nanoseconds]
  b900ca9a3b       mov ecx, 1000000000
  eb1c             goto shift

  b860000000       gettimeofday(time: rdi, zone: rsi):  mov eax, 96
  0f05             syscall
  85c0 753a        if (eax != 0) goto done
  4885ff 7435      if (rdi == 0) goto done
  488b159cffffff   mov rdx, [microseconds]
  b940420f00       mov ecx, 1000000

  4c8b07           shift(time: rdi, fraction: rdx, fractions in a second: rcx):  mov r8, [rdi]
  4c3b0575ffffff   cmp r8, [until]
  7d1d             if (r8 >= until) goto done
  4c030574ffffff   add r8, [seconds]
  48035708         add rdx, [rdi + 8]
  4839ca 7c06      if (rdx < rcx) goto store
  4829ca 49ffc0    rdx -= rcx, r8 += 1
  4c8907           store:  mov [rdi], r8
  48895708         mov [rdi + 8], rdx
  c3               done:  ret

  57               time(seconds: rdi):  push rdi
  4883ec10         sub rsp, 16
  bf05000000       mov edi, 5
  4889e6           mov rsi, rsp
  e883ffffff       call clock_gettime
  58 59 5f         pop rax, rcx, rdi
  4885ff 7403      if (rdi == 0) goto end
  488907           mov [rdi], rax
  c3               end:  ret
`;

/** Each line's machine code is the hex text before the first two spaces. */
const code = Buffer.from(CODE.replace(/^ *((?:[0-9a-f]+ )*[0-9a-f]+) {2}.*$/gm, "$1").replace(/\s/g, ""), "hex");

export const PATCH_BYTES = DATA_BYTES + code.length;

/** Encodes the data section at the start of the patch. */
export function dataOf({ until_s, offset_ms, owner }: Shift): Buffer {
  const seconds = Math.floor(offset_ms / 1000);
  const rest_ms = offset_ms - seconds * 1000;
  return Buffer.from(BigInt64Array.of(BigInt(until_s), BigInt(seconds), BigInt(rest_ms * 1e6), BigInt(rest_ms * 1e3), owner).buffer);
}

/** Whether these bytes are unused, or hold a patch that was reverted. */
export const isFree = (bytes: Buffer): boolean => bytes.every((byte) => byte === 0) || bytes.subarray(DATA_BYTES).equals(code);

/** Decodes the data section of a patch. */
export function readShift(patch: Buffer): Pick<Shift, "until_s" | "owner"> {
  return { until_s: Number(patch.readBigInt64LE(0)), owner: patch.readBigInt64LE(4 * 8) };
}

/** @param kept the first bytes of the functions, in the order of `REPLACED` */
export const buildPatch = (shift: Shift, kept: readonly Buffer[]): Buffer => Buffer.concat([dataOf(shift), ...kept, code]);
