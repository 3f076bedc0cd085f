import { formatCidr, type IpRange, rfc3339 } from "@flotilla/base";
import { ensure } from "../registry/ensure.ts";
import type { LoadedKernel } from "../registry/kernel.ts";
import { cachedObject } from "../storage/cached.ts";

const NAME = "kubernetes";

/** Creates the default ServiceCIDR from --service-cluster-ip-range, unless it exists. */
export async function ensureServiceRange(kernel: LoadedKernel, ranges: readonly IpRange[]): Promise<void> {
  if (cachedObject(kernel.store, "servicecidrs", "", NAME)) return;
  const definition = kernel.definitions.get("networking.k8s.io", "v1", "servicecidrs");
  const ready = { type: "Ready", status: "True", reason: "", message: "Kubernetes default Service CIDR is ready" };
  await ensure(kernel, definition, "", {
    kind: "ServiceCIDR",
    apiVersion: "networking.k8s.io/v1",
    metadata: { name: NAME },
    spec: { cidrs: ranges.map(formatCidr) },
    status: { conditions: [{ ...ready, lastTransitionTime: rfc3339(kernel.clock.now()) }] },
  });
  // Wait for the cache to sync, since addresses are allocated from the cached ServiceCIDRs.
  await kernel.store.fresh();
}
