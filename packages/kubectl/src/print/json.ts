import { indentJson, jsonText } from "@flotilla/api";
import { deeplySorted } from "@flotilla/api/patch/go-order.ts";

/** Formats a value as JSON on one line, such as {"a":1}. */
export const compactJson = (value: unknown): string => jsonText(deeplySorted(value));

/** Formats a value as JSON, indented by four spaces. */
export const prettyJson = (value: unknown, { sorted = true }: { sorted?: boolean } = {}): string =>
  indentJson(sorted ? compactJson(value) : jsonText(value)).replace(
    /^ +/gm,
    (space) => space + space,
  );
