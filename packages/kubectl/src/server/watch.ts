import { ApiError, type Status } from "@flotilla/api";
import { afterLast, hasErrorCode, readJson } from "@flotilla/base";
import { resourcePath } from "@flotilla/client/rest/paths.ts";
import type { Kind } from "./kinds.ts";
import type { Query, RequestOptions, Server } from "./server.ts";

// biome-ignore lint/suspicious/noExplicitAny: holds values of different kinds; unknown would break the variance
export interface WatchEvent<T = any> {
  readonly type: string;
  readonly object: T;
}

/** Names a single object or all of them, as `ResourceQuery` does. */
export type Watched =
  | {
      readonly type: "one";
      readonly kind: Kind;
      readonly namespace: string | undefined;
      readonly name: string;
    }
  | {
      readonly type: "many";
      readonly kind: Kind;
      readonly namespace: string | undefined;
      readonly selection: Query;
    };

/**
 * Yields events until the server closes the watch or it is aborted. As in client-go, a connection
 * that is reset also just ends it.
 * @throws ApiError
 */
// biome-ignore lint/suspicious/noExplicitAny: holds values of different kinds; unknown would break the variance
export async function* watch<T = any>(
  server: Server,
  watched: Watched,
  query: Query,
  options: Pick<RequestOptions, "accept" | "signal"> = {},
): AsyncGenerator<WatchEvent<T>> {
  const selection =
    watched.type === "one" ? { fieldSelector: `metadata.name=${watched.name}` } : watched.selection;
  const { body } = await server.open(resourcePath(watched.kind, watched.namespace), {
    query: { ...selection, ...query, watch: true },
    ...options,
  });

  try {
    for await (const line of splitLines(body)) {
      const event = readJson<WatchEvent<T>>(line);
      if (event.type === "ERROR") throw new ApiError(event.object as Status);
      yield event;
    }
  } catch (error) {
    if (!hasErrorCode(error, "ECONNRESET")) throw error;
  }
}

/** Splits a stream into lines. */
export async function* splitLines(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  const decoder = new TextDecoder();
  let rest = "";
  for await (const chunk of chunks) {
    const text = rest + decoder.decode(chunk, { stream: true });
    rest = afterLast(text, "\n");
    for (const line of text.split("\n").slice(0, -1)) if (line !== "") yield line;
  }
  if (rest !== "") yield rest;
}
