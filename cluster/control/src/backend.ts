import type { Clock } from "@flotilla/base";
import type {
  ActiveFault,
  ClusterRequest,
  DashboardReply,
  EtcdAccessReply,
  HealReply,
  InjectRequest,
  KubeconfigReply,
  LifecycleAction,
  LogsRequest,
  NodeShellReply,
  RunActionReply,
  ServiceUrlRequest,
  StatusReply,
  UpRequest,
} from "@flotilla/rpc/control";
import { UsageError } from "./errors.ts";
import type { FaultLeases } from "./faults/leases.ts";
import type { Steps } from "./progress.ts";
import type { Leaders } from "./targets.ts";

/** What both the control API and the dashboard need to inject and heal faults. */
export interface FaultBackend {
  readonly faults: {
    readonly leases: FaultLeases;
    /**
     * Heals all faults, and also stops whatever would inject new ones, such as experiments.
     * Default: only heals the leased faults.
     */
    healAll?(): Promise<HealReply>;
  };
  /**
   * Kills, pauses, resumes or restarts a target.
   * @param target as `flotilla kill` takes it: "worker1", "etcd@cp1", "etcd-leader" or
   *   "pod/default/web-1"
   */
  act(action: LifecycleAction, target: string): Promise<RunActionReply>;
  /**
   * Announces an interactive fault before it is injected, so that the dashboard can poll faster and
   * record the fault's first effects.
   */
  beforeFault?(): void;
}

/**
 * One kind of cluster behind the control API. flotillad, the control plane hosts of `flotilla init`
 * and the playground implement it.
 *
 * Methods throw a `UsageError` for requests that the cluster can't serve. The RPC of an optional
 * method that is missing fails with UNIMPLEMENTED, except for the RPC of `prepareFaults`, which
 * then has nothing to do.
 */
export interface ControlBackend extends FaultBackend {
  readonly clock: Clock;
  /**
   * Returns the cluster's status. The handler adds the faults that could not be healed to the
   * warnings.
   */
  status(): Promise<StatusReply>;
  /**
   * Returns the leader's identity, which starts with the name of its node ("cp1_7"), or undefined
   * while there is no leader.
   */
  leader(component: keyof Leaders): Promise<string | undefined>;

  /** Creates or updates the cluster. */
  up?(
    cluster: ClusterRequest,
    options: Omit<UpRequest, "cluster"> & { steps: Steps; canceled: AbortSignal },
  ): Promise<void>;
  /** Starts a node, or the whole cluster if `node` is empty. */
  start?(node: string, timeoutMs: number, steps: Steps): Promise<void>;
  /** Stops a node, or the whole cluster if `node` is empty. */
  stop?(node: string, steps: Steps): Promise<void>;
  /** Starts what faults need in advance, so that the first one takes effect without a delay. */
  prepareFaults?(): Promise<void>;
  /**
   * Yields a component's log.
   * @param signal aborts when the client disconnects
   */
  logs?(request: LogsRequest, signal: AbortSignal): AsyncIterable<Buffer>;
  kubeconfig?(): KubeconfigReply;
  /** Returns the addresses of etcd's members, and client credentials. */
  etcdAccess?(): EtcdAccessReply | Promise<EtcdAccessReply>;
  /** Returns the socket of the agent that runs a shell on a node. */
  nodeShell?(node: string): NodeShellReply | Promise<NodeShellReply>;
  /**
   * Returns the dashboard's login URL.
   * @param once whether the URL's token is valid only once
   */
  dashboard?(once: boolean): DashboardReply;
  /**
   * Returns the URLs at which the host reaches a Service. The request's namespace is never empty.
   */
  serviceUrls?(request: ServiceUrlRequest): Promise<string[]>;
  /**
   * Returns the path of a Unix socket that forwards to an address (host:port) in the cluster's
   * network.
   */
  tunnel?(address: string): Promise<string>;
}

/**
 * Injects a fault, which is healed when its lease expires.
 * @throws UsageError
 */
export function injectFault(
  backend: FaultBackend,
  { fault, owner, leaseMs, interactive }: InjectRequest,
): Promise<ActiveFault> {
  if (!fault || !(leaseMs > 0)) throw new UsageError("give a fault, and a duration greater than 0");
  if (interactive) backend.beforeFault?.();
  return backend.faults.leases.inject(fault, owner, leaseMs);
}

/**
 * Heals the faults with these IDs, or all of them if `ids` is empty.
 * @throws NoSuchFaultError
 */
export async function healFaults(
  { faults }: FaultBackend,
  ids: readonly string[],
): Promise<HealReply> {
  if (ids.length > 0) return { faults: await faults.leases.heal(ids), causes: [], problems: [] };
  return faults.healAll?.() ?? { ...(await faults.leases.healAll()), causes: [] };
}
