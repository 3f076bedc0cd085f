import { indentJson, jsonText } from "@flotilla/api";
import { deeplySorted } from "@flotilla/api/patch/go-order.ts";

/** JSON in one line, such as {"a":1}. */
export const compactJson = (value: unknown): string => jsonText(deeplySorted(value));

/** JSON indented by four spaces. */
export const prettyJson = (value: unknown, { sorted = true }: { sorted?: boolean } = {}): string =>
  indentJson(sorted ? compactJson(value) : jsonText(value)).replace(
    /^ +/gm,
    (space) => space + space,
  );
