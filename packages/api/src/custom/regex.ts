/**
 * Runs regular expressions with RE2. Matching takes linear time in the text, but each character may
 * visit the whole program, and a short pattern may have a large one. So the work of a request is
 * counted against a `RegexBudget`.
 */
import { RE2JS } from "@bufbuild/re2";
import { spendTime } from "./time-slice.ts";

/** A step is the visit of one instruction while matching. */
const MAX_STEPS = 10_000_000;
const STEP_MICROSECONDS = 0.1;
/** A DFA whose states are known reads a text without visiting instructions. */
const CHARACTERS_PER_STEP = 16;
const STEPS_PER_COMPILED_INSTRUCTION = 50;
const STEPS_PER_DFA_STATE = 50;

export class RegexBudgetError extends Error {
  override name = "RegexBudgetError";

  constructor() {
    super("compiling and matching the regular expressions takes too much work");
  }
}

/**
 * Thrown when a regular expression is too large. Go's regexp has the same message, but a much
 * higher limit.
 */
export class RegexSizeError extends Error {
  override name = "RegexSizeError";

  constructor() {
    super("error parsing regexp: expression too large");
  }
}

/**
 * Tracks the compile and match steps used so far, and the patterns whose compilation has been
 * charged.
 */
export class RegexBudget {
  readonly patterns = new Set<string>();
  private readonly maxSteps: number;
  private steps = 0;

  constructor(maxSteps = MAX_STEPS) {
    this.maxSteps = maxSteps;
  }

  get isExceeded(): boolean {
    return this.steps > this.maxSteps;
  }

  /**
   * Adds steps to those that were spent, and fails if they exceed the budget.
   * @throws RegexBudgetError
   */
  charge(steps: number): void {
    this.steps += steps;
    if (this.isExceeded) throw new RegexBudgetError();
  }
}

/**
 * Patterns are used deep inside validation and of the CEL compiler, so the budget isn't passed down
 * to them.
 */
let activeBudget: RegexBudget | undefined;

/**
 * Counts the regular expressions of a synchronous function against `budget`. In a nested call, only
 * the outer budget counts.
 */
export function withRegexBudget<T>(budget: RegexBudget, run: () => T): T {
  return runWith(activeBudget ?? budget, run);
}

/**
 * Runs a synchronous function whose regular expressions don't count against its caller's budget.
 */
export const withoutRegexBudget = <T>(run: () => T): T => runWith(undefined, run);

function runWith<T>(budget: RegexBudget | undefined, run: () => T): T {
  const outer = activeBudget;
  activeBudget = budget;
  try {
    return run();
  } finally {
    activeBudget = outer;
  }
}

function chargeMatch(steps: number): void {
  spendTime(steps * STEP_MICROSECONDS);
  activeBudget?.charge(steps);
}

const MAX_CACHE = 1_000;
/** An instruction takes about 600 bytes, so the size of the cached programs is limited, too. */
const MAX_CACHED_INSTRUCTIONS = 150_000;
const cache = new Map<string, RE2JS>();
let cachedInstructions = 0;

function reserveCache(instructions: number): void {
  if (cache.size >= MAX_CACHE || cachedInstructions + instructions > MAX_CACHED_INSTRUCTIONS) {
    cache.clear();
    cachedInstructions = 0;
  }
  cachedInstructions += instructions;
}

/**
 * Compiles a pattern. Its first use is charged to the budget even on a cache hit, so that retrying
 * a rejected request doesn't get it accepted.
 * @throws RegexBudgetError, or Error with the message of Go's regexp
 */
export function compilePattern(pattern: string): RE2JS {
  const cached = cache.get(pattern);
  if (cached && (!activeBudget || activeBudget.patterns.has(pattern))) return cached;
  activeBudget?.charge(pattern.length * 5);
  const size = checkProgramSize(pattern);
  activeBudget?.charge(size * STEPS_PER_COMPILED_INSTRUCTION);
  activeBudget?.patterns.add(pattern);
  if (cached) return cached;

  spendTime(size * STEPS_PER_COMPILED_INSTRUCTION * STEP_MICROSECONDS);
  const compiled = RE2JS.compile(pattern);
  // RE2JS has no limit for matching, but all its engines fetch each instruction through this
  // method.
  const { prog } = compiled.re2();
  const getInst = prog.getInst.bind(prog);
  prog.getInst = (pc) => {
    chargeMatch(1);
    return getInst(pc);
  };
  reserveCache(size);
  cache.set(pattern, compiled);
  return compiled;
}

/**
 * Returns whether a compiled pattern matches anywhere in the text.
 * @throws RegexBudgetError
 */
export function testPattern(compiled: RE2JS, text: string): boolean {
  chargeMatch(text.length / CHARACTERS_PER_STEP);
  const { dfa, prog } = compiled.re2();
  const before = dfa.stateCount;
  try {
    return compiled.test(text);
  } finally {
    // The pattern keeps the states of its DFA. Each has a table of 1 KB, and up to four bytes per
    // instruction.
    const added = Math.max(0, dfa.stateCount - before);
    if (added > 0) reserveCache(added * (2 + prog.numInst() / 150));
    chargeMatch(added * STEPS_PER_DFA_STATE);
  }
}

/**
 * Counted repetitions are unrolled, so the seven characters `a{1000}` are a thousand instructions.
 */
const MAX_INSTRUCTIONS = 30_000;

// These must split a pattern where RE2 does, or a bracket could hide the rest from the estimate.
const CHARACTER = String.raw`(?:\\x\{\w*\}|\\x\w\w|\\[0-7]{1,3}|\\.|.)`;
const NAMED_CLASS = String.raw`\[:\^?[a-z]+:\]|\\[pP](?:\{\^?\w*\}|.)|\\[dswDSW]`;
const CLASS_ITEM = String.raw`(?:${NAMED_CLASS}|${CHARACTER}(?:-(?!\])${CHARACTER})?)`;
const COUNT = String.raw`0|[1-9]\d{0,3}`;
const PATTERN_PARTS = new RegExp(
  [
    // A repetition after one of these applies to the operand before it.
    String.raw`(?<suffix>[*+?]|\(\?[a-zA-Z-]*\)|\\Q\\E)`,
    String.raw`\\Q(?<quoted>.*?)(?:\\E|$)`,
    String.raw`\[\^?${CLASS_ITEM}(?:(?!\])${CLASS_ITEM})*\]?`,
    String.raw`\{(?<min>${COUNT})(?:,(?<max>${COUNT})?)?\}`,
    CHARACTER,
  ].join("|"),
  "gsu",
);

/** The upper end of a range of non-ASCII characters. */
const RANGE_ENDS = /-(?:\\x\{([0-9a-fA-F]+)\}|(\P{ASCII}))/gu;
const LAST_CASED_CHARACTER = 0x1e943;

/**
 * Returns what parsing costs beyond the program, in instructions: Unicode classes are copied, and
 * `(?i)` folds each character of a range.
 */
function parsingCost(pattern: string): number {
  let cost = 20 * (pattern.match(/\\p/gi)?.length ?? 0);
  if (!/\(\?[a-zA-Z]*i/.test(pattern)) return cost;
  for (const [, hex, char = ""] of pattern.matchAll(RANGE_ENDS)) {
    cost +=
      Math.min(hex ? Number.parseInt(hex, 16) : (char.codePointAt(0) ?? 0), LAST_CASED_CHARACTER) >>
      4;
  }
  return cost;
}

/**
 * Estimates the size of a pattern's program without compiling it.
 * @throws RegexSizeError
 */
export function checkProgramSize(pattern: string): number {
  if (pattern.length > MAX_INSTRUCTIONS) throw new RegexSizeError();
  const groupStarts: number[] = [];
  let size = parsingCost(pattern);
  let lastPart = 0;

  for (const { 0: part, groups = {} } of pattern.matchAll(PATTERN_PARTS)) {
    const { suffix, quoted, min, max } = groups;
    if (part === "(") {
      groupStarts.push(size);
    } else if (part === ")") {
      size++; // even an empty group has instructions
      lastPart = size - (groupStarts.pop() ?? 0);
    } else if (suffix || min) {
      const added = suffix ? 1 : lastPart * Math.max(Number(max ?? min) - 1, 0);
      size += added;
      lastPart += added;
    } else {
      size += quoted?.length ?? 1;
      lastPart = 1;
    }

    if (size > MAX_INSTRUCTIONS) throw new RegexSizeError();
  }
  return size;
}

/**
 * Returns whether the pattern matches anywhere in the text, as JSON Schema defines it.
 * @throws RegexBudgetError
 */
export function matchesPattern(pattern: string, text: string): boolean {
  try {
    return testPattern(compilePattern(pattern), text);
  } catch (error) {
    if (error instanceof RegexBudgetError) throw error;
    // Validation of the schema reports patterns that don't compile. Here they match nothing.
    return false;
  }
}
