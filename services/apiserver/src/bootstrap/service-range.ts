import { formatCidr, type IpRange, rfc3339 } from "@flotilla/base";
import type { SyncedServerContext } from "../registry/context.ts";
import { ensure } from "../registry/ensure.ts";
import { cachedObject } from "../storage/cached.ts";

const NAME = "kubernetes";

/** Creates the default ServiceCIDR from --service-cluster-ip-range, unless it exists. */
export async function ensureServiceRange(
  ctx: SyncedServerContext,
  ranges: readonly IpRange[],
): Promise<void> {
  if (cachedObject(ctx.store, "servicecidrs", "", NAME)) return;
  const definition = ctx.definitions.get("networking.k8s.io", "v1", "servicecidrs");
  const ready = {
    type: "Ready",
    status: "True",
    reason: "",
    message: "Kubernetes default Service CIDR is ready",
  };
  await ensure(ctx, definition, "", {
    kind: "ServiceCIDR",
    apiVersion: "networking.k8s.io/v1",
    metadata: { name: NAME },
    spec: { cidrs: ranges.map(formatCidr) },
    status: { conditions: [{ ...ready, lastTransitionTime: rfc3339(ctx.clock.now()) }] },
  });
  // Wait for the cache to sync, since addresses are allocated from the cached ServiceCIDRs.
  await ctx.store.waitUntilFresh();
}
