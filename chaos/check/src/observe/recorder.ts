import { type Event, Events, type Pod, type Stored } from "@flotilla/api";
import {
  type Clock,
  errorMessage,
  getOrInsert,
  type Logger,
  type Random,
  sleep,
} from "@flotilla/base";
import type { Control } from "@flotilla/chaos-runner";
import { ClusterView, isReady } from "@flotilla/chaos-runner";
import { type ApiClient, createInformerFactory } from "@flotilla/client";
import type { ConnectionEvents } from "@flotilla/rpc/node";
import { findOwner, isClientPod, type Owner } from "../model/application.ts";
import type { ConnectionRecord, PodRecord } from "../model/records.ts";

const PORT_POLL_INTERVAL_MS = 200;
const RECONNECT_INTERVAL_MS = 500;
/**
 * The number of connections at which the older half is dropped. At the highest load, the rest
 * covers several minutes.
 */
const MAX_CONNECTIONS = 400_000;
const LIVENESS_KILL = /^Container (\S+) failed liveness probe/;
const TIMEOUT = /deadline exceeded|timed out|timeout/i;

export interface RecorderDeps {
  clock: Clock;
  random: Random;
  log: Logger;
  api: ApiClient;
  control: Pick<Control, "watchConnections" | "listListeningPorts">;
}

/**
 * A connection between addresses. They are resolved later, because a pod's address may reach the
 * API after its first connections.
 */
interface RawConnection extends Omit<ConnectionRecord, "client" | "server"> {
  key: string;
  node: string;
  client: string;
  server: string;
}

interface TrackedPod {
  record: PodRecord;
  restarts: number;
  /** The IDs of the containers whose exits are recorded. */
  exited: Set<string>;
}

/** Records the lives of all pods but those of the load, and the TCP connections to them. */
export class Recorder {
  readonly view: ClusterView;
  private readonly deps: RecorderDeps;
  /** The recorded pods, by UID. */
  private readonly pods = new Map<string, TrackedPod>();
  /** The pods of the load. They stand for users outside of the cluster. */
  private readonly clients = new Set<PodRecord | undefined>();
  /** The pods that have had an address, the oldest first. */
  private readonly byAddress = new Map<string, PodRecord[]>();
  private readonly connections: RawConnection[] = [];
  private readonly open = new Map<string, RawConnection>();
  /** The last reason why a pod couldn't be created, by the namespace and name of its workload. */
  private readonly creationErrors = new Map<string, { message: string; atMs: number }>();
  private overflowedMs = -Infinity;

  constructor(deps: RecorderDeps) {
    this.deps = deps;
    this.view = new ClusterView(deps);
  }

  /**
   * Records until `signal` aborts. Connections that are already open stay unknown.
   * @throws Error if a node can't report its connections
   */
  async start(nodes: readonly string[], signal: AbortSignal): Promise<void> {
    const update = (pod: Stored<Pod>) => this.updatePod(pod, { isGone: false });
    this.view.pods.subscribe({
      add: update,
      update,
      delete: (pod) => this.updatePod(pod, { isGone: true }),
    });
    await this.view.start(signal);

    const factory = createInformerFactory({ ...this.deps, client: this.deps.api });
    const onEvent = (event: Event) => this.addEvent(event);
    factory.informer(Events).subscribe({ add: onEvent, update: onEvent });
    factory.start(signal);

    void this.pollPorts(signal);
    await Promise.all(nodes.map((node) => this.watchNode(node, signal)));
  }

  /** Returns the pods of these namespaces, including those that are gone. */
  listPods(namespaces: readonly string[]): PodRecord[] {
    const all = [...this.pods.values()].map(({ record }) => record);
    return all.filter((pod) => namespaces.includes(pod.namespace) && !this.clients.has(pod));
  }

  /** Returns the connections to pods that were open or attempted since a time, the oldest first. */
  listConnections(sinceMs: number): ConnectionRecord[] {
    const records: ConnectionRecord[] = [];
    for (const connection of this.connections) {
      const lastMs =
        connection.end?.atMs ?? (connection.isAccepted ? Infinity : connection.startMs);
      if (lastMs < sinceMs) continue;

      const { key, node, ...raw } = connection;
      const findPod = (address: string) =>
        this.byAddress.get(address)?.findLast(({ createdMs }) => createdMs <= raw.startMs);
      const client = findPod(raw.client);
      const server = findPod(raw.server);
      // The server's node tracks the same connection again.
      const isFirstNode = raw.isToService || client?.node === node;
      const caller = this.clients.has(client) ? undefined : client;
      if (server && isFirstNode) records.push({ ...raw, client: caller, server });
    }
    return records;
  }

  /** Returns why a pod of a workload couldn't be created, if that has happened since `sinceMs`. */
  findCreationError({ namespace, name }: Owner, sinceMs: number): string | undefined {
    const error = this.creationErrors.get(`${namespace}/${name}`);
    return error && error.atMs >= sinceMs ? error.message : undefined;
  }

  /** Returns whether a node has lost events of connections since `sinceMs`. */
  hasOverflowed(sinceMs: number): boolean {
    return this.overflowedMs >= sinceMs;
  }

  private updatePod(pod: Stored<Pod>, { isGone }: { isGone: boolean }): void {
    const { clock } = this.deps;
    const atMs = clock.monotonic();
    const { metadata, spec, status } = pod;
    const tracked = getOrInsert(this.pods, metadata.uid, () => createTrackedPod(pod, atMs));
    const { record, exited } = tracked;

    if (isClientPod(pod)) this.clients.add(record);
    record.node = spec.nodeName;
    for (const { ip } of spec.hostNetwork ? [] : (status?.podIPs ?? [])) {
      const holders = getOrInsert(this.byAddress, ip, () => []);
      if (!holders.includes(record)) holders.push(record);
    }

    if (metadata.deletionTimestamp || isGone) {
      const gracePeriodMs = 1000 * Number(metadata.deletionGracePeriodSeconds ?? 0);
      record.termination ??= { sinceMs: atMs, gracePeriodMs };
      if (isGone) record.termination.goneMs = atMs;
    }

    const scheduled = status?.conditions?.find(({ type }) => type === "PodScheduled");
    if (scheduled?.reason === "Unschedulable") {
      record.obstacle = { reason: "Unschedulable", message: scheduled.message ?? "" };
    } else if (record.obstacle?.reason === "Unschedulable" || status?.phase === "Running") {
      record.obstacle = undefined;
    }

    const statuses = status?.containerStatuses ?? [];
    for (const containerStatus of [...(status?.initContainerStatuses ?? []), ...statuses]) {
      const { name: container, state, lastState } = containerStatus;
      for (const terminated of [lastState?.terminated, state?.terminated]) {
        const { containerID, exitCode = 0, reason, finishedAt = "" } = terminated ?? {};
        if (!containerID || exited.has(containerID)) continue;
        exited.add(containerID);

        // An init container is meant to exit. Once it has succeeded, its failures are over.
        const isInit = !statuses.includes(containerStatus);
        if (isInit && exitCode === 0) {
          record.exits = record.exits.filter((exit) => exit.container !== container);
        }
        if (isInit && (exitCode === 0 || record.termination)) continue;

        const finishedMs = Date.parse(finishedAt) - clock.now() + atMs || atMs;
        record.exits.push({ container, exitCode, reason, finishedMs, atMs });
      }
    }

    const restarts = statuses.reduce((sum, { restartCount }) => sum + restartCount, 0);
    const serves = isReady(pod) && !isGone;
    const last = record.readyPeriods.at(-1);
    if (last?.toMs === Infinity && (!serves || restarts > tracked.restarts)) last.toMs = atMs;
    if (serves && last?.toMs !== Infinity) {
      record.readyPeriods.push({ fromMs: atMs, toMs: Infinity });
    }
    tracked.restarts = restarts;
  }

  private addEvent({ reason, message = "", involvedObject }: Event): void {
    const atMs = this.deps.clock.monotonic();
    const { record } = this.pods.get(involvedObject?.uid ?? "") ?? {};

    const container = reason === "Killing" && LIVENESS_KILL.exec(message)?.[1];
    if (container) record?.livenessKills.push({ container, atMs });
    // A probe that is still running when the kubelet stops the container is refused or reset.
    if (record?.livenessKills.length === 0 && message.startsWith("Liveness probe ")) {
      record.hasLivenessTimedOut = TIMEOUT.test(message);
    }
    if (record?.termination && reason === "FailedPreStopHook") {
      record.termination.hasHookFailed = true;
    }
    if (record && message.startsWith("Readiness probe failed")) record.readinessFailure = message;
    if (record?.readyPeriods.length === 0 && message.startsWith("Multi-Attach error")) {
      record.obstacle = { reason: "MultiAttach", message };
    }
    if (reason === "FailedCreate") {
      const { kind, namespace, name = "" } = involvedObject ?? {};
      // A Deployment's pods are created by a ReplicaSet, whose name ends with a hash.
      const owner = kind === "ReplicaSet" ? name.replace(/-[^-]+$/, "") : name;
      this.creationErrors.set(`${namespace}/${owner}`, { message, atMs });
    }
  }

  /**
   * Polls the ports of terminating pods, and records when each pod stops listening. That shows
   * whether it has reacted to SIGTERM.
   */
  private async pollPorts(signal: AbortSignal): Promise<void> {
    const { clock, control, log } = this.deps;
    for (; !signal.aborted; await sleep(clock, PORT_POLL_INTERVAL_MS, signal)) {
      const refs: { uid: string; node: string }[] = [];
      for (const { metadata, spec } of this.view.pods.lister.list()) {
        const { uid } = metadata;
        const { termination } = this.pods.get(uid)?.record ?? {};
        const isPending = termination && termination.portClosedMs === undefined;
        if (isPending && spec.nodeName) refs.push({ uid, node: spec.nodeName });
      }

      if (refs.length === 0) continue;

      try {
        for (const { uid, ports } of await control.listListeningPorts(refs)) {
          const { termination } = this.pods.get(uid)?.record ?? {};
          if (termination && ports.every(({ loopbackOnly }) => loopbackOnly)) {
            termination.portClosedMs = clock.monotonic();
          }
        }
      } catch (error) {
        log.debug("can't list the ports of pods", { error: errorMessage(error) });
      }
    }
  }

  /** Resolves when the node reports its connections, and then follows it in the background. */
  private watchNode(node: string, signal: AbortSignal): Promise<void> {
    const { clock, control } = this.deps;
    const started = Promise.withResolvers<void>();

    void (async () => {
      for (; !signal.aborted; await sleep(clock, RECONNECT_INTERVAL_MS, signal)) {
        try {
          for await (const message of control.watchConnections(node, signal)) {
            started.resolve();
            this.addConnections(node, message);
          }
        } catch (error) {
          // Once it has started, this means that the node is off, or that its agent restarts.
          const message = `can't watch the connections on ${node}: ${errorMessage(error)}`;
          started.reject(new Error(message, { cause: error }));
        }
      }
      started.resolve();
    })();
    return started.promise;
  }

  private addConnections(node: string, { events, readMs, overflowed }: ConnectionEvents): void {
    const { clock } = this.deps;
    const atMs = readMs - clock.now() + clock.monotonic();
    if (overflowed) this.overflowedMs = atMs;

    for (const { type, client, destination, server } of events) {
      if (!client || !destination || !server) continue;
      const key = `${node} ${client.host} ${client.port} ${destination.host} ${destination.port}`;

      if (type === "opened") {
        const connection: RawConnection = {
          key,
          node,
          startMs: atMs,
          client: client.host,
          server: server.host,
          port: server.port,
          isToService: destination.host !== server.host,
          isAccepted: false,
          end: undefined,
        };
        this.connections.push(connection);
        this.open.set(key, connection);
        continue;
      }

      const connection = this.open.get(key);
      if (!connection) continue;
      if (type === "accepted") {
        connection.isAccepted = true;
      } else {
        connection.end = { atMs, how: type as NonNullable<RawConnection["end"]>["how"] };
        this.open.delete(key);
      }
    }

    if (this.connections.length > MAX_CONNECTIONS) {
      for (const { key } of this.connections.splice(0, MAX_CONNECTIONS / 2)) this.open.delete(key);
    }
  }
}

function createTrackedPod(pod: Stored<Pod>, createdMs: number): TrackedPod {
  const { name, namespace } = pod.metadata;
  const history = { readyPeriods: [], exits: [], livenessKills: [] };
  return {
    record: { name, namespace, owner: findOwner(pod), node: undefined, createdMs, ...history },
    restarts: 0,
    exited: new Set(),
  };
}
