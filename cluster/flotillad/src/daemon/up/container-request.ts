import { type ChangeRequest, listCreatedAs, resize, SpecError } from "@flotilla/cluster-spec";
import type { Cluster } from "../../cluster/index.ts";

/**
 * Adapts a `flotilla up` request to a cluster whose nodes are the containers of a Compose project.
 * Compose decides how many workers there are, and how large the nodes are.
 * @param cluster undefined if it is being created
 * @throws SpecError that says how to do it with Compose
 */
export function forContainers(
  request: ChangeRequest,
  cluster: Pick<Cluster, "spec" | "node"> | undefined,
): ChangeRequest {
  const { workers, file, cloud, nodeResources = {} } = request;
  if (cloud) {
    throw new SpecError(
      "--cloud: the cloud can't create containers. Use `docker run` instead (see docs/guides/docker.md)",
    );
  }
  if (request.hollowNodes || file?.hollowPools?.some(({ count }) => count > 0)) {
    throw new SpecError(
      "a cluster whose nodes are containers can't have hollow nodes. Use `docker run` instead (see docs/guides/docker.md)",
    );
  }
  if (Object.keys(nodeResources).length > 0 || file?.nodes?.some(({ resources }) => resources)) {
    throw new SpecError(
      "these nodes are containers; size them with mem_limit and cpus in docker-compose.yml",
    );
  }

  if (workers === undefined) return cluster || file?.nodes ? request : { ...request, workers: 0 };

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
