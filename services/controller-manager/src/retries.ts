import type { QueueOptions } from "@flotilla/controller";

/** The retries of the reconcilers for which upstream doesn't use the work queue's defaults. */
export const RETRIES: Readonly<Record<string, QueueOptions>> = {
  certificatesigningrequest_approving: { initialMs: 200 },
  certificatesigningrequest_signing: { initialMs: 200 },
  deployment: { maxRetries: 15 },
  endpoint: { maxRetries: 15 },
  endpoint_slice: { initialMs: 1_000, maxRetries: 15 },
  endpoint_slice_mirroring: { initialMs: 1_000, maxMs: 100_000, maxRetries: 15 },
  job: { initialMs: 1_000, maxMs: 60_000 },
  job_orphan_pod: { initialMs: 1_000, maxMs: 60_000 },
  namespace: { maxMs: 60_000 },

  // Upstream's counterparts work periodically, so they never wait for longer than this.
  attach_detach: { maxMs: 122_000 },
  horizontalpodautoscaler: { maxMs: 15_000 },
  node_lifecycle: { maxMs: 5_000 },
  pod_gc: { maxMs: 20_000 },
  pv_binder_claims: { maxMs: 15_000 },
  pv_binder_volumes: { maxMs: 15_000 },
  resource_quota_controller: { maxMs: 300_000 },
};
