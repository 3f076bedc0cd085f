/** Typed access to the groups of regular expressions. */
import { InvariantError } from "./assert.ts";
import type { Tuple } from "./lists.ts";

/**
 * The groups of a match, without the whole match. The first N are mandatory, and the rest may not
 * have taken part in it.
 */
export type Captures<N extends number> = [...Tuple<string, N>, ...(string | undefined)[]];

/**
 * Returns the groups of the first match, or undefined if the text doesn't match.
 * @param mandatory how many of the leading groups participate in every match
 * @throws InvariantError if one of these didn't, which is a bug in the pattern
 */
export function captures<N extends number>(
  pattern: RegExp,
  text: string,
  mandatory: N,
): Captures<N> | undefined {
  const match = pattern.exec(text);
  return match ? checkCaptures(match, mandatory) : undefined;
}

/** Works like `captures`, for all matches of a pattern with the flag `g`. */
export function allCaptures<N extends number>(
  pattern: RegExp,
  text: string,
  mandatory: N,
): Captures<N>[] {
  return Array.from(text.matchAll(pattern), (match) => checkCaptures(match, mandatory));
}

function checkCaptures<N extends number>(match: RegExpExecArray, mandatory: N): Captures<N> {
  for (let group = 1; group <= mandatory; group++) {
    if (match[group] === undefined) {
      throw new InvariantError(`group ${group} of the pattern isn't mandatory`);
    }
  }
  return match.slice(1) as Captures<N>;
}
