import type { ApiClient, EventRecorder, InformerFactory } from "@flotilla/client";
import type { BaseDeps } from "@flotilla/process";
import type { Runtime } from "./cri/runtime.ts";
import type { Host } from "./host/host.ts";
import type { KubeletMetricsRecorder } from "./worker/metrics-recorder.ts";

/** The kubelet's injected dependencies. */
export interface KubeletDeps extends BaseDeps {
  runtime: Runtime;
  host: Host;
  metrics?: KubeletMetricsRecorder;
  /** By default, events are written to the API server. */
  recorder?: EventRecorder | undefined;
  /** Undefined if there is no API server. The kubelet runs only static pods then. */
  api?: {
    client: ApiClient;
    informers: InformerFactory;
    /** For heartbeats and events, if `client` has a rate limit. */
    unlimitedClient?: ApiClient;
  };
  /** Whether `flotilla up` or `start` is waiting for the cluster right now. */
  isClusterStarting?: () => boolean;
}
