import { ApiError, isApiError, type KubeObject } from "@flotilla/api";
import { Backoff, raceTimeout, sleep } from "@flotilla/base";
import { CLIENT_GO_BACKOFF } from "@flotilla/client/reflector.ts";
import { resourcePath } from "@flotilla/client/rest/paths.ts";
import type { Call } from "../command.ts";
import { ConnectionError } from "../errors.ts";
import { ofList, type ResourceInfo } from "../objects/found.ts";
import { watch } from "../server/watch.ts";
import { deadline } from "./deadline.ts";

export type ResourceQuery = Omit<ResourceInfo, "object">;

/** The delay before a closed watch is reopened. */
const REWATCH_DELAY_MS = 100;

const isOutage = (error: unknown): boolean =>
  error instanceof ConnectionError ||
  (error instanceof ApiError && (error.code >= 500 || error.code === 429));

/**
 * Watches an object until `test` returns a value. The object is undefined while it doesn't exist.
 * Once the object has been read, it outlasts outages of the API, as client-go's `UntilWithSync`
 * does.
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

  const backoff = new Backoff(CLIENT_GO_BACKOFF, env.random);
  let hasListed = false;
  while (leftMs() > 0) {
    const stop = new AbortController();
    let delayMs = REWATCH_DELAY_MS;

    try {
      const list = await server.request<{
        metadata: { resourceVersion: string };
        items?: KubeObject[];
      }>(resourcePath(kind, namespace), {
        query: selection,
      });
      hasListed = true;

      const [existing] = list.items ?? [];
      const first = test(existing && ofList(kind, existing).object);
      if (first !== undefined) return first;

      const { resourceVersion } = list.metadata;
      const events = watch<KubeObject>(
        server,
        { type: "many", kind, namespace, selection },
        { resourceVersion },
        { signal: stop.signal },
      );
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
      if (hasListed && isOutage(error) && !env.signal.aborted) {
        delayMs = Math.min(backoff.next(name), Math.max(0, leftMs()));
      } else if (!isApiError(error, "Expired", "Gone")) {
        throw error;
      }
    } finally {
      stop.abort();
    }

    await sleep(env.clock, delayMs, env.signal);
  }
  return undefined;
}
