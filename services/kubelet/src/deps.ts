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
  /** The event recorder. By default, events are written to the API server. */
  recorder?: EventRecorder | undefined;
  /** The connection to the API server. If it is undefined, the kubelet runs only static pods. */
  api?: {
    client: ApiClient;
    informers: InformerFactory;
    /** The client for heartbeats and events, if `client` has a rate limit. */
    unlimitedClient?: ApiClient;
  };
  /** Whether `flotilla up` or `start` is waiting for the cluster right now. */
  isClusterStarting?: () => boolean;
}
