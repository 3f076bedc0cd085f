import { isNotFound, type Pod, Pods, Secrets, Services } from "@flotilla/api";
import { type Clock, waitFor, withTimeout } from "@flotilla/base";
import type { ClientWorkloadSpec, EnvVar } from "@flotilla/chaos-experiment";
import type { ApiClient } from "@flotilla/client";
import type { Install } from "@flotilla/cluster-spec";
import { unreadyPod } from "../watch/unready.ts";
import type { ClientProcess, ProcessOutput } from "./client.ts";
import { clientPod, envKey, execCommand, fileKey, ownerLabels, podNamespace } from "./pod-spec.ts";

const POLL_INTERVAL_MS = 250;
const API_TIMEOUT_MS = 2000;
const CLEANUP_TIMEOUT_MS = 5000;
/** How long a client's pod may take to start, including the pull of its image. */
const START_TIMEOUT_MS = 300_000;
const FATAL_REASONS = new Set([
  "ImagePullBackOff",
  "InvalidImageName",
  "CrashLoopBackOff",
  "CreateContainerError",
]);

/** What workloads need from outside the Kubernetes API. */
export interface ClientWorkloadHost {
  install: Install;
  /** Reads a file by its path relative to the experiment file. */
  readFile: (path: string) => Buffer;
  /**
   * Starts a command in a node's shell.
   * @throws Error if the node is off
   */
  spawnOnNode: (node: string, command: string[], output: ProcessOutput) => Promise<ClientProcess>;
}

export interface ClientPodsDeps {
  clock: Clock;
  api: ApiClient;
  workloadHost: ClientWorkloadHost;
  signal: AbortSignal;
}

/** The pods of one workload, and their Secret. */
export class ClientPods {
  /** The values of the workload's variables, once the pods have been created. */
  readonly variables = new Map<string, string>();
  private readonly deps: ClientPodsDeps;
  private readonly experiment: string;
  private readonly workload: ClientWorkloadSpec;
  private readonly namespace: string;
  /** For each client, its pod as it was created and as it was last seen. */
  private readonly pods: { desired: Pod; observed: Pod }[] = [];

  constructor(deps: ClientPodsDeps, experiment: string, workload: ClientWorkloadSpec) {
    this.deps = deps;
    this.experiment = experiment;
    this.workload = workload;
    this.namespace = podNamespace(workload);
  }

  /**
   * Creates the pods, and waits until they run.
   * @param name is unique to this run
   */
  async create(name: string): Promise<void> {
    const { experiment, workload, namespace } = this;
    const { api, workloadHost } = this.deps;
    const values = await Promise.all(workload.env.map((variable) => this.resolveValue(variable)));
    for (const [i, variable] of workload.env.entries()) {
      this.variables.set(variable.name, Buffer.from(values[i] ?? "", "base64").toString());
    }

    const data = Object.fromEntries([
      ...values.map((value, i) => [envKey(i), value]),
      ...(workload.files ?? []).map((file, i) => [
        fileKey(i),
        workloadHost.readFile(file).toString("base64"),
      ]),
    ]);
    const clusterDns = workload.image
      ? ""
      : ((await api.get(Services, "kube-dns", { namespace })).spec?.clusterIP ?? "");

    await this.delete(); // what a crashed run has left
    await api.create(Secrets, {
      metadata: { name, namespace, labels: ownerLabels(experiment, workload) },
      data,
    });

    for (let client = 0; client < workload.clients; client++) {
      const desired = clientPod(workload, client, {
        experiment,
        name,
        clusterDns,
      });
      this.pods.push({ desired, observed: await api.create(Pods, desired) });
    }
    for (const pod of this.pods) pod.observed = await this.waitUntilRunning(pod.desired);
  }

  /**
   * Starts a process for a client. A pod that a fault has deleted is created again.
   * @throws Error if the pod isn't running
   */
  async spawn(client: number, output: ProcessOutput): Promise<ClientProcess> {
    const { clock, api, workloadHost } = this.deps;
    const pod = this.pods[client];
    if (!pod) throw new Error("its pod was not created");
    pod.observed = await withTimeout(clock, API_TIMEOUT_MS, (signal) =>
      this.get(pod.desired, signal),
    ).catch((error) =>
      // The API server may be the target of a fault. The container is then probably still the same.
      isNotFound(error)
        ? withTimeout(clock, API_TIMEOUT_MS, (signal) => api.create(Pods, pod.desired, { signal }))
        : pod.observed,
    );
    const command = execCommand(this.workload, pod.observed);
    return workloadHost.spawnOnNode(pod.observed.spec?.nodeName ?? "", command, output);
  }

  async delete(): Promise<void> {
    const { clock, api } = this.deps;
    const labels = Object.entries(ownerLabels(this.experiment, this.workload));
    const selection = {
      namespace: this.namespace,
      labelSelector: labels.map(([key, value]) => `${key}=${value}`).join(),
    };
    await withTimeout(clock, CLEANUP_TIMEOUT_MS, async (signal) => {
      await api.deleteCollection(Pods, { ...selection, gracePeriodSeconds: 0, signal });
      await api.deleteCollection(Secrets, { ...selection, signal });
    });
  }

  private get({ metadata }: Pod, signal: AbortSignal): Promise<Pod> {
    return this.deps.api.get(Pods, metadata.name ?? "", { namespace: this.namespace, signal });
  }

  /** Returns the value in base64. */
  private async resolveValue({ value = "", valueFrom }: EnvVar): Promise<string> {
    if (!valueFrom) return Buffer.from(value).toString("base64");
    const { name, key } = valueFrom.secretKeyRef;
    const { namespace } = this.workload;
    const found = (await this.deps.api.get(Secrets, name, { namespace })).data?.[key];
    if (found === undefined) {
      throw new Error(`couldn't find key ${key} in Secret ${namespace}/${name}`);
    }
    return found;
  }

  private async waitUntilRunning(desired: Pod): Promise<Pod> {
    const { clock, signal } = this.deps;
    let problem = "";
    const polling = { timeoutMs: START_TIMEOUT_MS, intervalMs: POLL_INTERVAL_MS, signal };
    const started = await waitFor(clock, polling, async () => {
      const pod = await this.get(desired, signal);
      const { running, waiting } = pod.status?.containerStatuses?.[0]?.state ?? {};
      if (running) return pod;

      problem = `its pod did not start: ${unreadyPod(pod)}`;
      if (waiting?.message) problem += `: ${waiting.message}`;
      if (FATAL_REASONS.has(waiting?.reason ?? "") || pod.status?.phase === "Failed") {
        throw new Error(problem);
      }
      return undefined;
    });
    if (started) return started;
    signal.throwIfAborted();
    throw new Error(problem);
  }
}
