import { checkProgramSize, compilePattern } from "@flotilla/api/custom/regex.ts";
import { findFrom } from "@flotilla/api/custom/regex-search.ts";

/**
 * The maximum size of a compiled pattern. Matching costs up to the length of the text times the
 * number of instructions.
 */
const MAX_INSTRUCTIONS = 1_000;
/** The number of the last usable capture group. A rewrite target can name `$0` to `$9`. */
const LAST_GROUP = 9;

/** A regular expression from an Ingress or a route. It runs with RE2, which doesn't backtrack. */
export class Pattern {
  readonly source: string;
  private readonly compiled: ReturnType<typeof compilePattern>;

  /**
   * Checks the size of a regular expression, and compiles it.
   * @throws Error if the pattern is malformed or too large
   */
  constructor(source: string) {
    if (checkProgramSize(source) > MAX_INSTRUCTIONS) {
      throw new Error("error parsing regexp: expression too large");
    }
    this.source = source;
    this.compiled = compilePattern(source);
  }

  test(text: string): boolean {
    return this.compiled.test(text);
  }

  /**
   * Returns the first match and its groups, or nothing if there is no match. Groups that took no
   * part in it are empty.
   */
  groups(text: string): string[] {
    const chars = Array.from(text);
    const runes = chars.map((char) => char.codePointAt(0)!);
    const found = findFrom(this.compiled, runes, 0, { lastGroup: LAST_GROUP });
    if (!found) return [];
    const groups = [chars.slice(found.start, found.end).join("")];
    for (let group = 1; group <= Math.min(this.compiled.groupCount(), LAST_GROUP); group++) {
      groups.push(
        chars.slice(found.captures[2 * group] ?? 0, found.captures[2 * group + 1] ?? 0).join(""),
      );
    }
    return groups;
  }
}
