/** The offset that the patch adds to the time, and its expiry. */
export interface Shift {
  /** Unix time in seconds at which the skew expires, even if it is never reverted. */
  untilSeconds: number;
  offsetMs: number;
  /** Identifies the fault that owns the patch. */
  owner: bigint;
}

/** The replaced vDSO functions, and the offsets of their replacements in the patch. */
export const REPLACED = {
  __vdso_clock_gettime: 0x40,
  __vdso_gettimeofday: 0x65,
  __vdso_time: 0xab,
} as const;

/** The offset in the patch at which the overwritten first bytes of each function are saved. */
export const SAVED_OFFSET = 0x28;
export const SAVED_BYTES = 8;
const DATA_BYTES = 0x40;

/**
 * The code that runs in the target process, as the listing of an assembler (GNU as,
 * `.intel_syntax noprefix`): offset in the patch, encoded bytes, source. As in Chaos Mesh, it has
 * to be machine code, because it replaces functions in a process that can't load a library. It gets
 * the time with a system call and adds the offset, and only uses caller-saved registers (System V
 * ABI for x86-64, chapter 3.2).
 *
 * It follows the patch's data, whose fields have 64 bits each:
 *
 *     00  until          10  nanoseconds     20  owner
 *     08  seconds        18  microseconds    28  the first bytes of the three replaced functions
 */
const LISTING = `
  # int clock_gettime(clock: edi, struct timespec *time: rsi)
  40  b8e4000000      clock_gettime:  mov eax, 228                   # SYS_clock_gettime
  45  0f05                            syscall
  47  85c0                            test eax, eax
  49  755f                            jnz done
  4b  83ff05                          cmp edi, 5                     # CLOCK_REALTIME_COARSE
  4e  7404                            je realtime
  50  85ff                            test edi, edi                  # CLOCK_REALTIME; no other clock is skewed
  52  7556                            jnz done
  54  4889f7          realtime:       mov rdi, rsi
  57  488b15b2ffffff                  mov rdx, [rip + nanoseconds]
  5e  b900ca9a3b                      mov ecx, 1000000000
  63  eb1c                            jmp shift

  # int gettimeofday(struct timeval *time: rdi, zone: rsi)
  65  b860000000      gettimeofday:   mov eax, 96                    # SYS_gettimeofday
  6a  0f05                            syscall
  6c  85c0                            test eax, eax
  6e  753a                            jnz done
  70  4885ff                          test rdi, rdi
  73  7435                            jz done
  75  488b159cffffff                  mov rdx, [rip + microseconds]
  7c  b940420f00                      mov ecx, 1000000

  # Adds the offset to { seconds, fraction } at rdi. rdx is the offset's fraction, and rcx is the number of fractions in a second.
  81  4c8b07          shift:          mov r8, [rdi]
  84  4c3b0575ffffff                  cmp r8, [rip + until]
  8b  7d1d                            jge done                       # the skew has expired
  8d  4c030574ffffff                  add r8, [rip + seconds]
  94  48035708                        add rdx, [rdi + 8]
  98  4839ca                          cmp rdx, rcx
  9b  7c06                            jl store
  9d  4829ca                          sub rdx, rcx                   # carry
  a0  49ffc0                          inc r8
  a3  4c8907          store:          mov [rdi], r8
  a6  48895708                        mov [rdi + 8], rdx
  aa  c3              done:           ret

  # time_t time(time_t *result: rdi)
  ab  57              time:           push rdi
  ac  4883ec10                        sub rsp, 16                    # a struct timespec
  b0  bf05000000                      mov edi, 5                     # CLOCK_REALTIME_COARSE
  b5  4889e6                          mov rsi, rsp
  b8  e883ffffff                      call clock_gettime
  bd  58                              pop rax                        # the seconds
  be  59                              pop rcx
  bf  5f                              pop rdi
  c0  4885ff                          test rdi, rdi
  c3  7403                            jz return
  c5  488907                          mov [rdi], rax
  c8  c3              return:         ret
`;

const code = Buffer.from(
  [...LISTING.matchAll(/^ +[0-9a-f]{2} +([0-9a-f]+) /gm)].map(([, bytes]) => bytes).join(""),
  "hex",
);

export const PATCH_BYTES = DATA_BYTES + code.length;

/** Encodes the data section at the start of the patch. */
export function encodeDataSection({ untilSeconds, offsetMs, owner }: Shift): Buffer {
  const seconds = Math.floor(offsetMs / 1000);
  const restMs = offsetMs - seconds * 1000;
  return Buffer.from(
    BigInt64Array.of(
      BigInt(untilSeconds),
      BigInt(seconds),
      BigInt(restMs * 1e6),
      BigInt(restMs * 1e3),
      owner,
    ).buffer,
  );
}

/** Returns whether these bytes are unused, or hold a patch that was reverted. */
export const isFree = (bytes: Buffer): boolean =>
  bytes.every((byte) => byte === 0) || bytes.subarray(DATA_BYTES).equals(code);

/** Decodes the data section of a patch. */
export function readShift(patch: Buffer): Pick<Shift, "untilSeconds" | "owner"> {
  return { untilSeconds: Number(patch.readBigInt64LE(0)), owner: patch.readBigInt64LE(4 * 8) };
}

/**
 * Builds the bytes of the patch.
 * @param savedBytes the first bytes of the functions, in the order of `REPLACED`
 */
export const buildPatch = (shift: Shift, savedBytes: readonly Buffer[]): Buffer =>
  Buffer.concat([encodeDataSection(shift), ...savedBytes, code]);
