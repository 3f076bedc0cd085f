import { applyMergePatch } from "@flotilla/api/patch/merge-patch.ts";
import { readJson } from "@flotilla/base";
import type { HttpChange, HttpFault, NameValue } from "@flotilla/rpc/control";

/** Headers in the order in which they are sent. The same name may occur several times. */
export type HeaderList = readonly (readonly [name: string, value: string])[];

/** Pairs up Node's raw headers, which are a flat list of alternating names and values. */
export const headerList = (raw: readonly string[]): HeaderList =>
  raw.filter((_, i) => i % 2 === 0).map((name, i) => [name, raw[2 * i + 1] ?? ""] as const);

/** Replaces headers, and then adds the patch's headers. */
export function changeHeaders(
  headers: HeaderList,
  { replace, patch }: Pick<HttpFault, "replace" | "patch">,
): HeaderList {
  const replaced = new Set(replace?.headers.map(({ name }) => name.toLowerCase()));
  const kept = headers.filter(([name]) => !replaced.has(name.toLowerCase()));
  return [...kept, ...[...(replace?.headers ?? []), ...(patch?.headers ?? [])].map(pair)];
}

const pair = ({ name, value }: NameValue) => [name, value] as const;

/**
 * Replaces the path and individual query parameters of a URL, and then appends the patch's query
 * parameters.
 */
export function changeUrl(
  url: string,
  { replace, patch }: Pick<HttpFault, "replace" | "patch">,
): string {
  if (!replace?.path && !replace?.queries.length && !patch?.queries.length) return url;
  const [path = "", ...rest] = url.split("?");
  const queries = new URLSearchParams(rest.join("?"));
  for (const { name, value } of replace?.queries ?? []) queries.set(name, value);
  for (const { name, value } of patch?.queries ?? []) queries.append(name, value);
  const text = queries.toString();
  return (replace?.path || path) + (text && `?${text}`);
}

export const changesBody = ({ replace, patch }: Pick<HttpFault, "replace" | "patch">): boolean =>
  replace?.hasBody === true || patch?.hasBody === true;

export function changeBody(
  body: Buffer,
  { replace, patch }: Pick<HttpFault, "replace" | "patch">,
): Buffer {
  const replaced = replace?.hasBody ? Buffer.from(replace.body, "base64") : body;
  return patch?.hasBody ? mergeInto(replaced, patch) : replaced;
}

/** Applies a patch to a JSON body. Any other body stays as it is. */
function mergeInto(body: Buffer, { body: patch }: HttpChange): Buffer {
  try {
    return Buffer.from(
      JSON.stringify(applyMergePatch(readJson(body.toString("utf8")), readJson(patch))),
    );
  } catch {
    // The message must be delivered even if its body can't be parsed or patched, for example
    // because it is nested too deeply.
    return body;
  }
}
