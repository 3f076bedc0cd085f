/** Runs regular expressions with RE2. It takes linear time, so no text can make a pattern slow. */
import { RE2JS } from "@bufbuild/re2";

const CACHE_MAX = 1_000;
/** An instruction takes about 600 bytes, so the size of the cached programs is limited, too. */
const CACHED_INSTRUCTIONS_MAX = 150_000;
const cache = new Map<string, RE2JS>();
let cachedInstructions = 0;

/**
 * Compiles a pattern.
 * @throws Error with the message of Go's regexp
 */
export function compilePattern(pattern: string): RE2JS {
  let compiled = cache.get(pattern);
  if (!compiled) {
    const size = checkProgramSize(pattern);
    compiled = RE2JS.compile(pattern);
    if (cache.size >= CACHE_MAX || cachedInstructions + size > CACHED_INSTRUCTIONS_MAX) {
      cache.clear();
      cachedInstructions = 0;
    }
    cachedInstructions += size;
    cache.set(pattern, compiled);
  }
  return compiled;
}

/** Counted repetitions are unrolled, so the seven characters `a{1000}` are a thousand instructions. */
const INSTRUCTIONS_MAX = 30_000;
/** An escape, a character class, a counted repetition, or any other character. */
const PATTERN_PARTS = /\\.|\[\^?\]?(?:\\.|[^\]\\])*\]?|\{(\d{1,4})(?:,(\d{0,4}))?\}|./gs;

/**
 * Estimates the size of a pattern's program without compiling it.
 * @throws Error with the message of Go's regexp if it is too large
 */
export function checkProgramSize(pattern: string): number {
  const tooLarge = () => new Error("error parsing regexp: expression too large");
  if (pattern.length > INSTRUCTIONS_MAX) throw tooLarge();
  const groupStarts: number[] = [];
  let size = 0;
  let lastPart = 0;
  for (const [part, min, max] of pattern.matchAll(PATTERN_PARTS)) {
    if (part === "(") groupStarts.push(size);
    else if (part === ")") lastPart = size - (groupStarts.pop() ?? 0);
    else if (min === undefined) {
      lastPart = 1;
      size++;
    } else size += lastPart * Math.max(Number(max || min) - 1, 0);
    if (size > INSTRUCTIONS_MAX) throw tooLarge();
  }
  return size;
}

/** Returns whether the pattern matches anywhere in the text, as JSON Schema defines it. */
export function matchesPattern(pattern: string, text: string): boolean {
  try {
    return compilePattern(pattern).test(text);
  } catch {
    // Validation of the schema reports patterns that don't compile. Here they match nothing.
    return false;
  }
}
