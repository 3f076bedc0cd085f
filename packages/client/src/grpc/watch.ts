import { ApiError } from "@flotilla/api";
import type { RpcError } from "@flotilla/rpc";
import { ApiService, type WatchRequest } from "@flotilla/rpc/api";
import type { WatchEvent } from "../client.ts";
import { decode } from "../codec.ts";
import { decodeEvent } from "../watch-event.ts";
import { type CallDeps, callerOf, rejection } from "./call.ts";
import { shouldFailOver } from "./errors.ts";

/** Streams one watch from the current server. The informer decides when to open it again. @throws ApiError */
export async function* grpcWatch<T>(deps: CallDeps, request: WatchRequest, signal?: AbortSignal): AsyncGenerator<WatchEvent<T>> {
  const { servers } = deps;
  const index = servers.index;
  try {
    const caller = await callerOf(deps);
    const channel = await servers.ready();
    for await (const { events } of channel.replies(ApiService.watch, request, { ...caller, signal })) {
      for (const event of events) yield decodeEvent<T>(event.type, decode(event.object));
    }
  } catch (error) {
    if (signal?.aborted) return;
    if (error instanceof ApiError) throw error;
    if (shouldFailOver(error as RpcError)) servers.failed(index, (error as Error).message);
    throw rejection(deps, error as RpcError);
  }
}
