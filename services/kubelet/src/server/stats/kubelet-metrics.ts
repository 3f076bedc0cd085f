import type { Clock } from "@flotilla/base";
import { registerBuildInfo, registerProcessMetrics } from "@flotilla/process/process-metrics.ts";
import { Counter, Gauge, Histogram, Registry } from "prom-client";
import type { Runtime } from "../../cri/runtime.ts";
import type { ProbeOutcome } from "../../probes/manager.ts";
import type { ContainerType, PodOperation } from "../../worker/metrics-recorder.ts";

const SECONDS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];
/**
 * Upstream's buckets for the duration of runtime operations, from 5 milliseconds to about 12
 * minutes.
 */
const OPERATION_SECONDS = Array.from({ length: 14 }, (_, power) => 0.005 * 2.5 ** power);

/** Upstream's buckets for the time until a pod runs, up to one hour. */
const POD_START_SECONDS = [
  0.5, 1, 2, 3, 4, 5, 6, 8, 10, 20, 30, 45, 60, 120, 180, 240, 300, 360, 480, 600, 900, 1200, 1800,
  2700, 3600,
];

/** Upstream's names for the calls of the runtime. */
const OPERATIONS: Partial<Record<keyof Runtime, string>> = {
  version: "version",
  status: "status",
  runPodSandbox: "run_podsandbox",
  stopPodSandbox: "stop_podsandbox",
  removePodSandbox: "remove_podsandbox",
  podSandboxStatus: "podsandbox_status",
  listPodSandboxes: "list_podsandbox",
  createContainer: "create_container",
  startContainer: "start_container",
  stopContainer: "stop_container",
  removeContainer: "remove_container",
  listContainers: "list_containers",
  containerStatus: "container_status",
  execSync: "exec_sync",
  exec: "exec",
  attach: "attach",
  portForward: "port_forward",
  listContainerStats: "list_container_stats",
  imageStatus: "image_status",
  listImages: "list_images",
  pullImage: "pull_image",
  removeImage: "remove_image",
  reopenContainerLog: "reopen_container_log",
};

/** The kubelet's internal metrics (/metrics), and the results of its probes (/metrics/probes). */
export class KubeletMetrics {
  readonly registry = new Registry();
  readonly probes = new Registry();
  private readonly clock: Clock;
  private relistedMs: number | undefined;
  private readonly operations = this.counter(
    "kubelet_runtime_operations_total",
    "Cumulative number of runtime operations by operation type.",
    ["operation_type"],
  );
  private readonly errors = this.counter(
    "kubelet_runtime_operations_errors_total",
    "Cumulative number of runtime operation errors by operation type.",
    ["operation_type"],
  );
  private readonly operationSeconds = this.histogram(
    "kubelet_runtime_operations_duration_seconds",
    "Duration in seconds of runtime operations. Broken down by operation type.",
    OPERATION_SECONDS,
    ["operation_type"],
  );
  private readonly relistSeconds = this.histogram(
    "kubelet_pleg_relist_duration_seconds",
    "Duration in seconds for relisting pods in PLEG.",
    SECONDS,
    [],
  );
  private readonly relistInterval = this.histogram(
    "kubelet_pleg_relist_interval_seconds",
    "Interval in seconds between relisting in PLEG.",
    SECONDS,
    [],
  );
  private readonly podStartSeconds = this.histogram(
    "kubelet_pod_start_duration_seconds",
    "Duration in seconds from kubelet seeing a pod for the first time to the pod starting to run",
    POD_START_SECONDS,
    [],
  );
  private readonly podWorkerSeconds = this.histogram(
    "kubelet_pod_worker_duration_seconds",
    "Duration in seconds of one sync of a pod, by the reason for it.",
    SECONDS,
    ["operation_type"],
  );
  private readonly cgroupSeconds = this.histogram(
    "kubelet_cgroup_manager_duration_seconds",
    "Duration in seconds of operations on the cgroups of pods.",
    SECONDS,
    ["operation_type"],
  );
  private readonly evictions = this.counter(
    "kubelet_evictions",
    "Evicted pods, by eviction signal.",
    ["eviction_signal"],
  );
  private readonly pods = this.counter(
    "kubelet_started_pods_total",
    "Cumulative number of pods started",
    [],
  );
  private readonly podErrors = this.counter(
    "kubelet_started_pods_errors_total",
    "Cumulative number of errors when starting pods",
    [],
  );
  private readonly userNamespacedPods = this.counter(
    "kubelet_started_user_namespaced_pods_total",
    "Cumulative number of pods with user namespaces started.",
    [],
  );
  private readonly userNamespacedPodErrors = this.counter(
    "kubelet_started_user_namespaced_pods_errors_total",
    "Cumulative number of errors when starting pods with user namespaces.",
    [],
  );
  private readonly containers = this.counter(
    "kubelet_started_containers_total",
    "Cumulative number of containers started",
    ["container_type"],
  );
  private readonly containerErrors = this.counter(
    "kubelet_started_containers_errors_total",
    "Cumulative number of errors when starting containers",
    ["container_type", "code"],
  );
  private readonly terminations = this.counter(
    "kubelet_terminated_containers_total",
    "Cumulative number of container terminations.",
    ["container_type", "exit_code", "reason"],
  );
  private readonly requests = this.counter(
    "kubelet_http_requests_total",
    "Number of the http requests received since the server started",
    ["long_running", "method", "path", "server_type"],
  );
  private readonly requestSeconds = this.histogram(
    "kubelet_http_requests_duration_seconds",
    "Duration in seconds to serve http requests",
    SECONDS,
    ["long_running", "method", "path", "server_type"],
  );
  private readonly probeResults = new Counter({
    name: "prober_probe_total",
    help: "Cumulative number of a liveness, readiness or startup probe for a container by result.",
    labelNames: ["container", "namespace", "pod", "pod_uid", "probe_type", "result"],
    registers: [this.probes],
  });

  constructor(clock: Clock, nodeName: string) {
    this.clock = clock;
    registerProcessMetrics(this.registry);
    this.gauge("kubelet_node_name", "The node's name. The count is always 1.", ["node"]).set(
      { node: nodeName },
      1,
    );
    registerBuildInfo(this.registry);
  }

  /** Registers the metrics that are computed on each scrape. */
  observe(running: () => { pods: number; containers: Record<string, number> }): void {
    const registers = [this.registry];
    new Gauge({
      name: "kubelet_running_pods",
      help: "Number of pods that have a running pod sandbox",
      registers,
      collect() {
        this.set(running().pods);
      },
    });
    new Gauge({
      name: "kubelet_running_containers",
      help: "Number of containers currently running",
      labelNames: ["container_state"],
      registers,
      collect() {
        this.reset();
        for (const [state, count] of Object.entries(running().containers)) {
          this.set({ container_state: state }, count);
        }
      },
    });
  }

  /** Returns the same runtime, but all its calls are counted and timed. */
  timed(runtime: Runtime): Runtime {
    const wrapped: Record<string, unknown> = {};

    for (const [method, operationType] of Object.entries(OPERATIONS)) {
      const call = (
        runtime[method as keyof Runtime] as (...args: unknown[]) => Promise<unknown>
      ).bind(runtime);
      wrapped[method] = async (...args: unknown[]) => {
        const startedMs = this.clock.monotonic();
        this.operations.inc({ operation_type: operationType });
        try {
          return await call(...args);
        } catch (error) {
          this.errors.inc({ operation_type: operationType });
          throw error;
        } finally {
          this.operationSeconds.observe(
            { operation_type: operationType },
            (this.clock.monotonic() - startedMs) / 1000,
          );
        }
      };
    }

    // The runtime creates and removes a pod's cgroup as part of its sandbox, so only updates are
    // separate operations.
    const updateCgroup: Runtime["updatePodSandboxResources"] = async (...args) => {
      const startedMs = this.clock.monotonic();
      try {
        return await runtime.updatePodSandboxResources(...args);
      } finally {
        this.cgroupSeconds.observe(
          { operation_type: "update" },
          (this.clock.monotonic() - startedMs) / 1000,
        );
      }
    };
    wrapped["updatePodSandboxResources"] = updateCgroup;

    return Object.setPrototypeOf(wrapped, runtime) as Runtime;
  }

  /** Records a PLEG relist, and the interval since the previous one. */
  relisted(tookMs: number): void {
    const nowMs = this.clock.monotonic();
    this.relistSeconds.observe(tookMs / 1000);
    if (this.relistedMs !== undefined) {
      this.relistInterval.observe((nowMs - this.relistedMs) / 1000);
    }
    this.relistedMs = nowMs;
  }

  /** Counts a pod that runs. `tookMs` is the time since the kubelet first saw it. */
  podStarted(tookMs: number): void {
    this.podStartSeconds.observe(tookMs / 1000);
  }

  podSynced(operationType: PodOperation, tookMs: number): void {
    this.podWorkerSeconds.observe({ operation_type: operationType }, tookMs / 1000);
  }

  evicted(evictionSignal: string): void {
    this.evictions.inc({ eviction_signal: evictionSignal });
  }

  /**
   * Registers the metrics of a client certificate that is rotated.
   * @param notAfterMs when the certificate in use expires, in milliseconds since the epoch
   * @returns a function that counts a failed renewal
   */
  observeClientCertificate(notAfterMs: number): () => void {
    const { clock } = this;
    new Gauge({
      name: "kubelet_certificate_manager_client_ttl_seconds",
      help: "Seconds until the kubelet's client certificate expires. Negative if it has expired.",
      registers: [this.registry],
      collect() {
        this.set((notAfterMs - clock.now()) / 1000);
      },
    });
    const errors = this.counter(
      "kubelet_certificate_manager_client_expiration_renew_errors",
      "Failed renewals of the certificate.",
      [],
    );
    return () => errors.inc();
  }

  sandboxCreated(hasUserNamespace: boolean, { failed }: { failed: boolean }): void {
    this.pods.inc();
    if (failed) this.podErrors.inc();
    if (hasUserNamespace) this.userNamespacedPods.inc();
    if (hasUserNamespace && failed) this.userNamespacedPodErrors.inc();
  }

  containerStarted(containerType: ContainerType, code?: string, hasUserNamespace = false): void {
    this.containers.inc({ container_type: containerType });
    // Most user namespace errors only surface when the containers start.
    if (code !== undefined && hasUserNamespace) this.userNamespacedPodErrors.inc();
    if (code !== undefined) this.containerErrors.inc({ container_type: containerType, code });
  }

  containerTerminated(containerType: ContainerType, exitCode: number, reason: string): void {
    this.terminations.inc({ container_type: containerType, exit_code: String(exitCode), reason });
  }

  /**
   * Counts a request.
   * @param path only the first path segment, such as "exec", to keep cardinality low
   */
  requested(method: string, path: string, longRunning: boolean, tookMs: number): void {
    const labels = { long_running: String(longRunning), method, path, server_type: "readwrite" };
    this.requests.inc(labels);
    this.requestSeconds.observe(labels, tookMs / 1000);
  }

  probed({ pod, container, kind, success }: ProbeOutcome): void {
    const { name = "", namespace = "", uid = "" } = pod.metadata;
    const probeType = kind.charAt(0).toUpperCase() + kind.slice(1);
    this.probeResults.inc({
      container: container.name,
      namespace,
      pod: name,
      pod_uid: uid,
      probe_type: probeType,
      result: success ? "successful" : "failed",
    });
  }

  /** Removes the metrics of a deleted pod. Otherwise they would leak. */
  async forget(uid: string): Promise<void> {
    const { values } = await this.probeResults.get();
    for (const { labels } of values) if (labels.pod_uid === uid) this.probeResults.remove(labels);
  }

  private counter(name: string, help: string, labelNames: string[]): Counter {
    return new Counter({ name, help, labelNames, registers: [this.registry] });
  }

  private gauge(name: string, help: string, labelNames: string[]): Gauge {
    return new Gauge({ name, help, labelNames, registers: [this.registry] });
  }

  private histogram(
    name: string,
    help: string,
    buckets: number[],
    labelNames: string[],
  ): Histogram {
    return new Histogram({ name, help, buckets, labelNames, registers: [this.registry] });
  }
}
