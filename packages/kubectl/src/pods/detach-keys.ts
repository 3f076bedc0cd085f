import { CommandError } from "../errors.ts";

const CONTROL = 0x40;

/**
 * Parses keys such as "ctrl-p,ctrl-q" or "x".
 * @throws CommandError
 */
export function parseDetachKeys(text: string): Uint8Array {
  const keys = text.split(",").map((key) => {
    const [, control] = /^ctrl-([a-z@[\\\]^_])$/.exec(key) ?? [];
    if (control !== undefined) return control.toUpperCase().charCodeAt(0) - CONTROL;
    if (/^[\x20-\x7e]$/.test(key)) return key.charCodeAt(0);
    throw new CommandError(`could not bind detach keys: Unknown character: '${key}'`);
  });
  return Uint8Array.from(keys);
}
