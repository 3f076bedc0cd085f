import { parseDuration } from "@flotilla/base";

/**
 * Converts a Go duration that has passed schema validation to milliseconds.
 * @throws Error if it is invalid
 */
export function durationToMs(text: string): number {
  const durationMs = parseDuration(text);
  if (durationMs === undefined) throw new Error(`invalid duration "${text}"`);
  return durationMs;
}
