import { readFileSync } from "node:fs";
import { join } from "node:path";
import { cloudAddress } from "@flotilla/cluster-spec";
import { UsageError } from "@flotilla/control/errors.ts";
import type { Cluster } from "./cluster.ts";

/** Returns a unix socket that leads to the API of the cluster's cloud, and the token for it. @throws UsageError if there is no cloud */
export async function cloudAccess({ spec, layout, inside }: Cluster): Promise<{ socket: string; token: string }> {
  if (!spec.cloud) throw new UsageError("the cluster has no cloud provider; create one with: flotilla up --cloud");
  return { socket: await inside.open(cloudAddress(spec)), token: readFileSync(join(layout.cloud, "token"), "utf8") };
}
