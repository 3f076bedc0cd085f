import { isApiError, Nodes } from "@flotilla/api";
import { HOLLOW_LABEL, type HollowPool, listHollowNodes } from "@flotilla/api/hollow.ts";
import { type Clock, type Logger, sleep } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";

const RETRY_MS = 500;

/**
 * Checks that no real node has the name of one in the pool. A kubelet takes over the Node with its
 * name, and would report that node's pods as running. It waits until the API server is available.
 * @throws Error if a name is taken, and ApiError if the user may not list nodes
 */
export async function checkNamesAreFree(
  deps: { client: ApiClient; clock: Clock; log: Logger },
  pool: HollowPool,
): Promise<void> {
  const names = new Set(listHollowNodes(pool).map(({ name }) => name));
  for (let attempt = 1; names.size > 0; attempt++) {
    try {
      const { items } = await deps.client.list(Nodes, { labelSelector: `!${HOLLOW_LABEL}` });
      const taken = items.find(({ metadata }) => names.has(metadata.name));
      if (!taken) return;
      throw new Error(
        `the node "${taken.metadata.name}" exists and is not a hollow node; choose another --pool`,
      );
    } catch (error) {
      if (!isApiError(error) || error.code === 401 || error.code === 403) throw error;
      if (attempt === 1) deps.log.warn("waiting for the API server", { error: error.message });
      await sleep(deps.clock, RETRY_MS);
    }
  }
}
