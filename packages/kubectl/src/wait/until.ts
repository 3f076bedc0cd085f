import { isApiError, type KubeObject } from "@flotilla/api";
import { raceTimeout, sleep } from "@flotilla/base";
import { resourcePath } from "@flotilla/client/rest/paths.ts";
import type { Call } from "../command.ts";
import { ofList, type ResourceInfo } from "../objects/found.ts";
import { watch } from "../server/watch.ts";
import { deadline } from "./deadline.ts";

export type ResourceQuery = Omit<ResourceInfo, "object">;

/** The delay before a closed watch is reopened. */
const REWATCH_DELAY_MS = 100;

/**
 * Watches an object until `test` returns a value. The object is undefined while it doesn't exist.
 * @returns undefined on timeout
 */
export async function until<T>(
  { env, server }: Pick<Call, "env" | "server">,
  { kind, namespace, name }: ResourceQuery,
  timeoutMs: number,
  test: (object: KubeObject | undefined) => T | undefined,
): Promise<T | undefined> {
  const leftMs = deadline(env, timeoutMs);
  const selection = { fieldSelector: `metadata.name=${name}` };

  while (leftMs() > 0) {
    const list = await server.request<{
      metadata: { resourceVersion: string };
      items?: KubeObject[];
    }>(resourcePath(kind, namespace), {
      query: selection,
    });
    const [existing] = list.items ?? [];
    const first = test(existing && ofList(kind, existing).object);
    if (first !== undefined) return first;

    const stop = new AbortController();
    const { resourceVersion } = list.metadata;
    const events = watch<KubeObject>(
      server,
      { type: "many", kind, namespace, selection },
      { resourceVersion },
      { signal: stop.signal },
    );
    try {
      for (;;) {
        const next = events.next();
        next.catch(() => {}); // the watch is aborted below while this is pending
        const event = await raceTimeout(env.clock, leftMs(), next);
        if (event === undefined) return undefined;
        if (event.done) break;
        const { type, object } = event.value;
        const found = test(type === "DELETED" ? undefined : object);
        if (found !== undefined) return found;
      }
    } catch (error) {
      if (!isApiError(error, "Expired", "Gone")) throw error;
    } finally {
      stop.abort();
    }

    await sleep(env.clock, REWATCH_DELAY_MS, env.signal);
  }
  return undefined;
}
