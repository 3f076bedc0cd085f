// The parsers are imported on demand, so that flotillad starts and resumes without loading zod.

import type { ClusterDocument, DesiredCluster } from "@flotilla/cluster-spec";
import type { ClusterRequest } from "@flotilla/rpc/control";

/** A request of `flotilla up` whose file and patch are valid. */
export type ParsedRequest = Omit<ClusterRequest, "file" | "patch"> & DesiredCluster;

/**
 * Calls `parseDesiredCluster`.
 * @throws SpecError
 */
export async function parseUpRequest(
  request: ClusterRequest,
): Promise<ParsedRequest & { notes: string[] }> {
  const { parseDesiredCluster } = await import("@flotilla/cluster-spec/cluster-file.ts");
  const { file, patch, ...options } = request;
  return { ...options, ...parseDesiredCluster({ file, patch }) };
}

/**
 * Calls `parseClusterFile`.
 * @throws SpecError
 */
export async function loadClusterFile(
  text: string,
  dir: string,
  exists?: (path: string) => boolean,
): Promise<ClusterDocument> {
  const { parseClusterFile } = await import("@flotilla/cluster-spec/cluster-file.ts");
  return parseClusterFile(text, dir, exists).document;
}
