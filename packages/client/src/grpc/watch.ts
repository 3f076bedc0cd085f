import { ApiError } from "@flotilla/api";
import type { RpcError } from "@flotilla/rpc";
import { ApiService, type WatchRequest } from "@flotilla/rpc/api";
import type { WatchEvent } from "../client.ts";
import { decode } from "../codec.ts";
import { decodeEvent } from "../watch-event.ts";
import { type CallDeps, callerOf, rejection } from "./call.ts";
import { shouldFailOver, statusCodeOf } from "./errors.ts";

/** Streams one watch from the current server. The informer decides when to open it again. @throws ApiError */
export async function* grpcWatch<T>(deps: CallDeps, request: WatchRequest, signal?: AbortSignal): AsyncGenerator<WatchEvent<T>> {
  const { servers } = deps;
  const index = servers.index;
  // A stream has no status code before its first message or its end, so the watch is counted then.
  let metrics = deps.metrics;
  const count = (code: number | undefined) => {
    metrics?.attempted("GET", servers.address(index), code);
    metrics = undefined;
  };
  try {
    const caller = await callerOf(deps);
    const channel = await servers.ready();
    for await (const { events } of channel.replies(ApiService.watch, request, { ...caller, signal })) {
      count(200);
      for (const event of events) yield decodeEvent<T>(event.type, decode(event.object));
    }
    count(200);
  } catch (error) {
    if (signal?.aborted) return;
    count(statusCodeOf(error));
    if (error instanceof ApiError) throw error;
    if (shouldFailOver(error as RpcError)) servers.failed(index, (error as Error).message);
    throw rejection(deps, error as RpcError);
  }
}
