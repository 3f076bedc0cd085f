import { beforeFirst } from "@flotilla/base";
import type { HttpFault } from "@flotilla/rpc/control";
import { wildcard } from "../wildcard.ts";

export type Headers = Readonly<Record<string, string | string[] | undefined>>;

/** Returns a predicate for the requests that a fault matches. */
export function requestRule({
  path,
  method,
  requestHeaders,
}: HttpFault): (request: Message) => boolean {
  const isPath = path === "" ? () => true : wildcard(path);
  return ({ url = "", method: used = "", headers }) =>
    isPath(beforeFirst(url, "?")) &&
    (method === "" || method.toUpperCase() === used) &&
    hasHeaders(headers, requestHeaders);
}

export interface Message {
  url?: string;
  method?: string;
  headers: Headers;
}

export const matchesResponse = (
  { code, responseHeaders }: HttpFault,
  statusCode: number,
  headers: Headers,
): boolean => (code === 0 || code === statusCode) && hasHeaders(headers, responseHeaders);

const hasHeaders = (headers: Headers, expected: Readonly<Record<string, string>>): boolean =>
  Object.entries(expected).every(([name, value]) =>
    [headers[name.toLowerCase()]].flat().includes(value),
  );
