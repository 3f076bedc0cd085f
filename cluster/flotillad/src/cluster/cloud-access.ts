import { readFileSync } from "node:fs";
import { join } from "node:path";
import { cloudAddress } from "@flotilla/cluster-spec";
import { UsageError } from "@flotilla/control/errors.ts";
import type { Cluster } from "./cluster.ts";

/**
 * Returns a Unix socket that forwards to the cloud API, and its token.
 * @throws UsageError if the cluster has no cloud provider
 */
export async function cloudAccess({
  spec,
  layout,
  tunnels,
}: Cluster): Promise<{ socket: string; token: string }> {
  if (!spec.cloud) {
    throw new UsageError("the cluster has no cloud provider; create one with: flotilla up --cloud");
  }
  return {
    socket: await tunnels.open(cloudAddress(spec)),
    token: readFileSync(join(layout.cloud, "token"), "utf8"),
  };
}
