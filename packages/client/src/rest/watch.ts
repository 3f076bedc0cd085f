import { ApiError } from "@flotilla/api";
import type { WatchEvent } from "../client.ts";
import { ConnectionError } from "../client-go.ts";
import { decode } from "../codec.ts";
import { decodeEvent } from "../watch-event.ts";
import { open, type RestDeps } from "./call.ts";
import { lines } from "./lines.ts";

/**
 * Servers send a bookmark about once a minute. Two minutes without data therefore mean that the
 * connection is dead, for example because of a paused server. TCP alone would not notice that for
 * hours.
 */
const IDLE_TIMEOUT_MS = 120_000;

/** Streams one watch as newline-separated JSON, which is the format of the REST API. */
export async function* restWatch<T>(
  deps: RestDeps,
  path: string,
  signal?: AbortSignal,
): AsyncGenerator<WatchEvent<T>> {
  // If the caller stops the iteration early, the HTTP request must end too, even without a signal
  // from the caller.
  const abortController = new AbortController();

  const abort = () => abortController.abort();
  signal?.addEventListener("abort", abort, { once: true });
  if (signal?.aborted) abortController.abort();

  try {
    const response = await open(
      deps,
      { method: "GET", path, signal: abortController.signal },
      IDLE_TIMEOUT_MS,
    );
    for await (const line of lines(response.body)) {
      const event = decode<{ type: string; object: unknown }>(line);
      yield decodeEvent<T>(event.type, event.object);
    }
  } catch (error) {
    if (signal?.aborted) return;
    if (error instanceof ApiError) throw error;
    throw new ConnectionError((error as Error).message, { cause: error });
  } finally {
    signal?.removeEventListener("abort", abort);
    abortController.abort();
  }
}
