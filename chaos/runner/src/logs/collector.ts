// Collects the logs and events of the pods that an experiment is about. Nothing in here can fail a
// run or change its verdict.
import { dirname } from "node:path";
import { type Event, Events, type Node, type Pod, Secrets } from "@flotilla/api";
import { isHollow } from "@flotilla/api/hollow.ts";
import {
  beforeFirst,
  type Clock,
  errorMessage,
  type Logger,
  type Random,
  withTimeout,
} from "@flotilla/base";
import type { Experiment, Injection } from "@flotilla/chaos-experiment";
import {
  type ApiClient,
  createInformerFactory,
  type Informer,
  type Lister,
} from "@flotilla/client";
import type { RequestDeps } from "../watch/attempt.ts";
import { boundedOutput } from "../watch/output.ts";
import type { ClientWorkloadHost } from "../workloads/client-pods.ts";
import { WORKLOAD_LABEL } from "../workloads/pod-spec.ts";
import { ContainerLog } from "./container-log.ts";
import { excerpt, type LogEntry } from "./excerpt.ts";
import { Redactor } from "./redactor.ts";
import { stringsIn } from "./spec-fields.ts";

const SYSTEM_NAMESPACE = "kube-system";
/** The labels that name the program of a pod in kube-system. */
const COMPONENT_LABELS = ["component", "k8s-app"];
/**
 * The maximum number of containers to follow, each with an open request. The targets of faults and
 * the replacements of pods may exceed it.
 */
const MAX_CONTAINERS = 24;
/**
 * The limit including targets and replacements. It is below the 64 connections of an HTTP client,
 * which also has to read the logs of Tasks and checks.
 */
const MAX_CONTAINERS_WITH_TARGETS = 56;
const MAX_EVENTS = 5000;
const MAX_ENTRIES = 400;
const MAX_TEXT_LENGTH = 500;
const TIMEOUT_MS = 4000;
/**
 * An event's own time is in whole seconds. If it arrives within this time, its arrival is more
 * precise.
 */
const EVENT_DELAY_MS = 2000;

export interface CollectedLogs {
  /** The entries around the faults and anomalies, in chronological order. */
  entries: LogEntry[];
  /** How many were collected. */
  total: number;
  /** What is known to be missing, and why. */
  gaps: string[];
  /** The images of the application's containers. */
  images: string[];
}

interface CollectorDeps {
  clock: Clock;
  random: Random;
  log: Logger;
  api: ApiClient;
  requests: RequestDeps;
  workloadHost: Pick<ClientWorkloadHost, "install">;
  /** Aborts when the user interrupts the run. */
  signal: AbortSignal;
}

export class LogCollector {
  private readonly deps: CollectorDeps;
  private readonly pods: Informer<Pod>;
  private readonly nodes: Lister<Node> | undefined;
  private readonly redactor = new Redactor();
  /** Hides the values of the Secrets in the experiment's namespaces, and the host's paths. */
  readonly redact = this.redactor.redact;
  /** The namespaces whose pods are followed. In kube-system, only the pods of `components` are. */
  private readonly namespaces: Set<string>;
  private readonly components: Set<string>;
  /** The namespaces whose Secrets are known. Only their logs may be quoted. */
  private readonly redactable = new Set<string>();
  /** The followed logs, by "namespace/pod/container". */
  private readonly logs = new Map<string, { log: ContainerLog; isOnlyContainer: boolean }>();
  private readonly events: (LogEntry & { namespace: string | undefined })[] = [];
  private readonly images = new Set<string>();
  private readonly skipped = new Set<string>();
  private readonly stopped = new AbortController();
  private sinceMs = 0;

  constructor(
    deps: CollectorDeps,
    { spec }: Experiment,
    pods: Informer<Pod>,
    nodes?: Lister<Node>,
  ) {
    this.deps = deps;
    this.pods = pods;
    this.nodes = nodes;
    this.namespaces = new Set(
      stringsIn([spec.roles, spec.workloads, spec], ["namespace", "namespaces"]),
    );
    this.components = new Set(stringsIn(spec, COMPONENT_LABELS));
    if (this.components.size > 0) this.namespaces.add(SYSTEM_NAMESPACE);
    this.redactor.addSecretsFrom(spec);
    this.redactor.addDirectory(dirname(deps.workloadHost.install.dist), "flotilla");
    this.redactor.addDirectory(deps.requests.env["FLOTILLA_HOME"], "$FLOTILLA_HOME");
    this.redactor.addDirectory(deps.requests.env["HOME"], "~");
  }

  /** Starts collecting. Call it when the informer has synced, and before the workloads start. */
  async start(): Promise<void> {
    this.sinceMs = this.deps.clock.now();
    await this.readSecrets();
    if (this.stopped.signal.aborted) return;
    const factory = createInformerFactory({ ...this.deps, client: this.deps.api });
    factory
      .informer(Events)
      .subscribe({ add: (event) => this.addEvent(event), update: (event) => this.addEvent(event) });
    factory.start(this.stopped.signal);
    const follow = (pod: Pod) => this.follow(pod, MAX_CONTAINERS);
    const markGone = ({ metadata }: Pod) => {
      for (const [key, { log }] of this.logs) {
        if (key.startsWith(`${metadata.namespace}/${metadata.name}/`)) log.isGone = true;
      }
    };
    // If there are too many containers, the namespaces of the roles and workloads come first.
    for (const namespace of this.namespaces) {
      this.pods.lister
        .list()
        .filter(({ metadata }) => metadata.namespace === namespace)
        .forEach(follow);
    }
    this.stopped.signal.addEventListener(
      "abort",
      this.pods.subscribe({ add: follow, update: follow, delete: markGone }),
    );
  }

  /**
   * Starts following the logs of a fault's target, and of the other pods of any component that the
   * fault hits.
   */
  addTarget({ id, hits }: Injection): void {
    const pods = this.pods.lister.list();
    const target = pods.find(({ metadata }) => `${metadata.namespace}/${metadata.name}` === id);
    const namespace = target?.metadata.namespace;
    const components = [
      ...hits.leaders,
      ...(target && namespace === SYSTEM_NAMESPACE ? listComponentLabels(target) : []),
    ];
    for (const component of components) this.components.add(component);
    if (components.length > 0) this.namespaces.add(SYSTEM_NAMESPACE);
    if (namespace) this.namespaces.add(namespace);
    if (target) this.follow(target, MAX_CONTAINERS_WITH_TARGETS);
    for (const pod of pods) this.follow(pod, MAX_CONTAINERS);
  }

  /**
   * Stops collecting, and returns the entries around the given moments.
   * @param momentsMs times on the monotonic clock, the most interesting first
   */
  async finish(momentsMs: readonly number[]): Promise<CollectedLogs> {
    const { clock, signal } = this.deps;
    this.stopped.abort();
    const logs = [...this.logs.values()];
    await Promise.all([
      withTimeout(clock, TIMEOUT_MS, (timeout) =>
        Promise.all(logs.map(({ log }) => log.stop(AbortSignal.any([timeout, signal])))),
      ),
      // An operator may have created or changed one since the start.
      signal.aborted || this.readSecrets(),
    ]);

    const offsetMs = clock.monotonic() - clock.now();
    const lines = logs
      .filter(({ log }) => this.redactable.has(log.container.namespace))
      .flatMap(({ log: { container, lines }, isOnlyContainer }) => {
        const origin = {
          source: container.pod,
          ...(!isOnlyContainer && { container: container.container }),
        };
        return lines.map(
          ({ unixMs, text }): LogEntry => ({
            atMs: unixMs + offsetMs,
            ...origin,
            kind: "log",
            text,
          }),
        );
      });
    const events = this.events.filter(
      ({ namespace }) => namespace === undefined || this.redactable.has(namespace),
    );
    const all = [...lines, ...events.map(({ namespace, ...entry }) => entry)];

    const entries = excerpt(all, momentsMs, MAX_ENTRIES).map((entry) => ({
      ...entry,
      text: this.printable(entry.text),
    }));
    return {
      entries,
      total: all.length,
      gaps: this.gaps().map((gap) => this.printable(gap)),
      images: [...this.images].sort(),
    };
  }

  /** Redacts text and then truncates it, so that no half of a secret remains. */
  private printable(text: string): string {
    const redacted = this.redact(text);
    return boundedOutput(
      redacted.length > MAX_TEXT_LENGTH ? `${redacted.slice(0, MAX_TEXT_LENGTH)}…` : redacted,
    );
  }

  private gaps(): string[] {
    const logs = [...this.logs.values()].map(({ log }) => log);
    const unredactable = new Set(
      logs
        .map(({ container }) => container.namespace)
        .filter((namespace) => !this.redactable.has(namespace)),
    );
    return [
      ...[...unredactable].map(
        (namespace) =>
          `namespace ${namespace}: omitted, because its Secrets couldn't be read for redaction`,
      ),
      ...logs
        .filter(({ problem }) => problem)
        .map(({ container, problem }) => `${container.pod}/${container.container}: ${problem}`),
      ...(this.skipped.size > 0
        ? [`${this.skipped.size} more containers: not collected, because there are too many`]
        : []),
      ...(this.events.length === MAX_EVENTS
        ? [`events: only the first ${MAX_EVENTS} were collected`]
        : []),
    ];
  }

  private isOfInterest({ metadata }: Pod): boolean {
    const { namespace = "", labels = {} } = metadata;
    if (WORKLOAD_LABEL in labels || !this.namespaces.has(namespace)) return false;
    return (
      namespace !== SYSTEM_NAMESPACE ||
      listComponentLabels({ metadata }).some((component) => this.components.has(component))
    );
  }

  private follow(pod: Pod, maxContainers: number): void {
    if (this.stopped.signal.aborted || !this.isOfInterest(pod)) return;
    const node = this.nodes?.get(pod.spec?.nodeName ?? "");
    if (node && isHollow(node)) return; // its containers have no logs

    const { namespace = "", name = "" } = pod.metadata;
    const { initContainerStatuses = [], containerStatuses = [] } = pod.status ?? {};
    // Init containers that were done before the run have nothing to say.
    const isRecent = ({ state }: (typeof containerStatuses)[number]) =>
      !(Date.parse(state?.terminated?.finishedAt ?? "") < this.sinceMs);
    const isOnlyContainer = (container: string) =>
      containerStatuses.length === 1 && containerStatuses[0]?.name === container;

    for (const { name: container, containerID, restartCount } of [
      ...initContainerStatuses.filter(isRecent),
      ...containerStatuses,
    ]) {
      const key = `${namespace}/${name}/${container}`;
      if (!containerID) continue;

      const isNew = !this.logs.has(key);
      if (
        isNew &&
        (this.logs.size >= MAX_CONTAINERS_WITH_TARGETS || this.liveContainers() >= maxContainers)
      ) {
        this.skipped.add(key);
        continue;
      }

      if (isNew) {
        const log = new ContainerLog(this.deps, { namespace, pod: name, container }, this.sinceMs);
        this.logs.set(key, { log, isOnlyContainer: isOnlyContainer(container) });
        this.skipped.delete(key);
      }
      this.logs.get(key)?.log.follow(containerID, restartCount);
    }

    if (namespace !== SYSTEM_NAMESPACE) {
      for (const { image } of pod.spec?.containers ?? []) if (image) this.images.add(image);
    }
  }

  private liveContainers(): number {
    return [...this.logs.values()].filter(({ log }) => !log.isGone).length;
  }

  private addEvent({
    involvedObject,
    type,
    reason,
    message,
    lastTimestamp,
    eventTime,
    series,
  }: Event): void {
    const { clock } = this.deps;
    const { kind = "", namespace, name = "" } = involvedObject ?? {};
    const ageMs =
      clock.now() - Date.parse(series?.lastObservedTime ?? lastTimestamp ?? eventTime ?? "");
    if (clock.now() - ageMs < this.sinceMs || this.events.length >= MAX_EVENTS) return;
    const pod = kind === "Pod" ? this.pods.lister.get(name, namespace) : undefined;
    const isInApplication = namespace !== SYSTEM_NAMESPACE && this.namespaces.has(namespace ?? "");
    if (kind !== "Node" && !(pod ? this.isOfInterest(pod) : isInApplication)) return;
    this.events.push({
      atMs: clock.monotonic() - (ageMs > EVENT_DELAY_MS ? ageMs : 0),
      namespace: kind === "Node" ? undefined : namespace,
      source: kind === "Pod" || kind === "Node" ? name : `${kind.toLowerCase()}/${name}`,
      kind: type === "Warning" ? "warning" : "event",
      text: `${reason}: ${beforeFirst(message ?? "", "\n")}`,
    });
  }

  private async readSecrets(): Promise<void> {
    const { clock, api, log } = this.deps;
    for (const { metadata } of this.pods.lister.list()) {
      this.redactor.addPublicName(`${metadata.namespace}-${metadata.name}`);
    }
    const read = async (namespace: string) => {
      try {
        const { items } = await withTimeout(clock, TIMEOUT_MS, (signal) =>
          api.list(Secrets, { namespace, signal }),
        );
        // Helm keeps its releases in Secrets, and a workload its files.
        const secrets = items.filter(
          ({ type, metadata }) =>
            !type?.startsWith("helm.sh/") && !metadata.labels?.[WORKLOAD_LABEL],
        );
        const values = secrets.flatMap(({ data = {} }) =>
          Object.values(data).map((value) => Buffer.from(value, "base64").toString()),
        );
        for (const value of values) this.redactor.addSecret(value);
        this.redactable.add(namespace);
      } catch (error) {
        log.debug("can't read Secrets for redaction", { namespace, error: errorMessage(error) });
      }
    };
    await Promise.all([...this.namespaces].map(read));
  }
}

const listComponentLabels = ({ metadata }: Pick<Pod, "metadata">): string[] =>
  COMPONENT_LABELS.map((label) => metadata.labels?.[label]).filter((name) => name !== undefined);
