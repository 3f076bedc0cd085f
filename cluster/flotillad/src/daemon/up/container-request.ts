import { listCreatedAs, mergeDocuments, resize, SpecError } from "@flotilla/cluster-spec";
import type { Cluster } from "../../cluster/index.ts";
import type { ParsedRequest } from "../../config/index.ts";

/**
 * Adapts a `flotilla up` request to a cluster whose nodes are the containers of a Compose project.
 * Compose decides how many workers there are.
 * @param cluster undefined if it is being created
 * @throws SpecError that says how to do it with Compose
 */
export function forContainers(
  request: ParsedRequest,
  cluster: Pick<Cluster, "spec" | "node"> | undefined,
): ParsedRequest {
  const { workers, nodes } = mergeDocuments(request);
  if (workers === undefined) {
    return cluster || nodes ? request : { ...request, patch: { ...request.patch, workers: 0 } };
  }

  // A worker stays if its container was removed while flotillad wasn't running. This removes it.
  const isPossible = cluster
    ? workers <= listCreatedAs(cluster.spec, "worker").length &&
      resize(cluster.spec.nodes, workers).toRemove.every(
        (name) => cluster.node(name)?.container === "absent",
      )
    : workers === 0;
  if (!isPossible) {
    throw new SpecError(
      `--workers: these nodes are containers; run: docker compose up --wait --no-recreate --scale worker=${workers}`,
    );
  }
  return request;
}
