// The subset of node:util that the components use in a browser.
import { jsonEqual } from "@flotilla/api/json-equal.ts";

/** Compares two values as JSON, which suffices because all callers compare API objects. */
export const isDeepStrictEqual = jsonEqual;

export const promisify = () => () =>
  Promise.reject(new Error("this is not supported in the playground"));

/** The SGR codes that switch a style on and off. */
const STYLES = { bold: [1, 22], italic: [3, 23], cyan: [36, 39] };

export const styleText = (style: keyof typeof STYLES, text: string): string =>
  STYLES[style].map((code) => `\x1b[${code}m`).join(text);

/** Removes the escape sequences that `styleText` adds, and no others. */
export const stripVTControlCharacters = (text: string): string =>
  Object.values(STYLES)
    .flat()
    .reduce((plain, code) => plain.replaceAll(`\x1b[${code}m`, ""), text);
