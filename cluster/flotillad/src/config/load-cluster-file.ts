import type { ClusterFile } from "@flotilla/cluster-spec";

/**
 * Calls `parseClusterFile`. It is imported on demand, so that a cluster without a file boots
 * without loading zod.
 * @throws SpecError
 */
export async function loadClusterFile(
  text: string,
  dir: string,
  exists?: (path: string) => boolean,
): Promise<ClusterFile> {
  const { parseClusterFile } = await import("@flotilla/cluster-spec/cluster-file.ts");
  return parseClusterFile(text, dir, exists);
}
