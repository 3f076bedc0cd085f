/**
 * Splitting of strings, with results whose types say that there is always a first part. The
 * separator must not be empty.
 */
import type { NonEmpty } from "./lists.ts";

/** Does the same as `text.split(separator)`. */
export const split = (text: string, separator: string): NonEmpty<string> =>
  text.split(separator) as NonEmpty<string>;

/** Returns the text before the first separator, or all of it if there is none. */
export function beforeFirst(text: string, separator: string): string {
  const at = text.indexOf(separator);
  return at < 0 ? text : text.slice(0, at);
}

/** Returns the text after the last separator, or all of it if there is none. */
export function afterLast(text: string, separator: string): string {
  const at = text.lastIndexOf(separator);
  return at < 0 ? text : text.slice(at + separator.length);
}
