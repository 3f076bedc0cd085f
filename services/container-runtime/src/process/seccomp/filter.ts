/** What happens to a system call: the values that a seccomp filter returns (seccomp(2)). */
export const ALLOW = 0x7fff0000;
export const errno = (number: number): number => 0x00050000 | (number & 0xffff);

export type Comparison = "EQ" | "NE" | "LT" | "LE" | "GT" | "GE";

/** A condition on an argument of a system call. Only the bits of `mask` are compared. */
export interface Condition {
  index: number;
  comparison: Comparison;
  value: bigint;
  mask: bigint;
}

/** The first matching rule wins. All of its conditions must hold. */
export interface Rule {
  number: number;
  action: number;
  conditions: readonly Condition[];
}

export interface FilterPlan {
  rules: readonly Rule[];
  /** The default action, if no rule matches. */
  defaultAction: number;
  /** System calls with a higher number are newer than this code. They fail with ENOSYS, so that programs use older ones. */
  highest: number;
}

const ARCHITECTURE = { x64: 0xc000003e, arm64: 0xc00000b7 } as const;
const ENOSYS = 38;
const INSTRUCTIONS_MAX = 4096;

// The instructions of classic BPF that are needed here.
const LOAD = 0x20;
const AND = 0x54;
const RETURN = 0x06;
const IF_EQUAL = 0x15;
const IF_GREATER = 0x25;
const IF_GREATER_OR_EQUAL = 0x35;

/** A jump label or an instruction. A branch without a label falls through. */
type Item = { label: string } | { code: number; k: number; yes?: string; no?: string };

const lowOf = (value: bigint) => Number(value & 0xffffffffn);
const highOf = (value: bigint) => Number((value >> 32n) & 0xffffffffn);

/** Compiles a filter for seccomp(2): an array of struct sock_filter. */
export function compileFilter(arch: "x64" | "arm64", plan: FilterPlan): Buffer {
  const items: Item[] = [
    { code: LOAD, k: 4 }, // seccomp_data.arch
    { code: IF_EQUAL, k: ARCHITECTURE[arch], yes: "known" },
    { code: RETURN, k: errno(ENOSYS) }, // 32-bit ABIs number the calls differently
    { label: "known" },
    { code: LOAD, k: 0 }, // seccomp_data.nr
    { code: IF_GREATER, k: plan.highest, no: "old" },
    { code: RETURN, k: errno(ENOSYS) },
    { label: "old" },
  ];
  for (const [i, { number, action, conditions }] of plan.rules.entries()) {
    const next = `rule ${i + 1}`;
    items.push({ code: IF_EQUAL, k: number, no: next });
    for (const [j, condition] of conditions.entries()) items.push(...test(condition, `condition ${i} ${j}`, `reload ${i}`));
    items.push({ code: RETURN, k: action });
    if (conditions.length > 0) items.push({ label: `reload ${i}` }, { code: LOAD, k: 0 });
    items.push({ label: next });
  }
  items.push({ code: RETURN, k: plan.defaultAction });
  return encode(items);
}

/**
 * Compares a 64-bit argument. The filter only has 32-bit registers, so the upper half comes first. "Less" is the negation of "greater or
 * equal".
 */
function test({ index, comparison, value, mask }: Condition, done: string, failed: string): Item[] {
  const negated = comparison === "NE" || comparison === "LT" || comparison === "LE";
  const [yes, no] = negated ? [failed, done] : [done, failed];
  const low = 16 + 8 * index;
  const upper: Item[] = [
    { code: LOAD, k: low + 4 },
    { code: AND, k: highOf(mask) },
  ];
  const lower: Item[] = [
    { code: LOAD, k: low },
    { code: AND, k: lowOf(mask) },
  ];
  const last =
    comparison === "EQ" || comparison === "NE" ? IF_EQUAL : comparison === "GT" || comparison === "LE" ? IF_GREATER : IF_GREATER_OR_EQUAL;
  return [
    ...upper,
    ...(last === IF_EQUAL ? [] : [{ code: IF_GREATER, k: highOf(value), yes }]),
    { code: IF_EQUAL, k: highOf(value), no },
    ...lower,
    { code: last, k: lowOf(value), yes, no },
    { label: done },
  ];
}

function encode(items: readonly Item[]): Buffer {
  const labels = new Map<string, number>();
  let at = 0;
  for (const item of items) {
    if ("label" in item) labels.set(item.label, at);
    else at++;
  }
  if (at > INSTRUCTIONS_MAX) throw new Error(`the seccomp profile needs ${at} instructions, and the kernel takes ${INSTRUCTIONS_MAX}`);
  const code = Buffer.alloc(at * 8);
  at = 0;
  for (const item of items) {
    if ("label" in item) continue;
    const index = at++;
    const distance = (label: string | undefined) => (label === undefined ? 0 : labels.get(label)! - index - 1);
    code.writeUInt16LE(item.code, index * 8);
    code.writeUInt8(distance(item.yes), index * 8 + 2);
    code.writeUInt8(distance(item.no), index * 8 + 3);
    code.writeUInt32LE(item.k, index * 8 + 4);
  }
  return code;
}
