import { callRest, type RestDeps } from "./call.ts";
import {
  ALL_GROUPS,
  type GroupDiscoveryList,
  type ServedKind,
  servedKinds,
} from "./served-kinds.ts";

export type { ServedKind };

/**
 * Returns all kinds in all versions that the API server serves, custom ones included. The preferred
 * version of a group is first.
 * @throws ApiError
 */
export async function discoverKinds(deps: RestDeps): Promise<ServedKind[]> {
  const read = (path: string) =>
    callRest<GroupDiscoveryList>(deps, { method: "GET", path, accept: ALL_GROUPS });
  const documents = await Promise.all(["/api", "/apis"].map(read));
  return documents.flatMap(servedKinds);
}
