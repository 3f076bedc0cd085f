import { type Clock, errorMessage, type Logger, untilAborted } from "@flotilla/base";
import type { ClusterView } from "./cluster-view.ts";

/**
 * How often to poll for a leader. With `--failover fast`, etcd elects a leader within a fraction of
 * a second.
 */
const PERIOD_MS = 20;
const MAX_CLOCK_SKEW_MS = 1000;

/** Returns the Raft term in an identity such as "cp1_7", or NaN if it has none. */
const parseTerm = (identity: string): number => Number(identity.split("_")[1]);

export interface NextLeader {
  atMs: number;
  identity: string;
}

export interface LeaderDeps {
  clock: Clock;
  log: Logger;
  view: ClusterView;
  /**
   * Returns an identity for the current etcd leader that differs after each election, or "" if
   * there is none.
   */
  etcdLeader: () => Promise<string>;
}

/** Returns the identity of a component's leader, or "" if there is none. */
export async function findLeader(
  component: string,
  { view, etcdLeader }: LeaderDeps,
): Promise<string> {
  return component === "etcd" ? etcdLeader() : getLeaseHolder(component, view);
}

const getLeaseHolder = (component: string, { leases }: ClusterView): string =>
  leases.lister.get(component, "kube-system")?.spec?.holderIdentity ?? "";

/**
 * Resolves to the next leader of a component and when it was seen, or to "never" when `signal`
 * aborts before.
 * @param old the leader before
 */
export async function nextLeader(
  component: string,
  old: string,
  deps: LeaderDeps,
  signal: AbortSignal,
): Promise<NextLeader | "never"> {
  const { clock, view } = deps;
  if (component !== "etcd") {
    const identity = () => getLeaseHolder(component, view);
    // A watch that lags may still deliver an election from before the fault.
    const earliestMs = clock.now() - MAX_CLOCK_SKEW_MS;
    const isEarlier = () =>
      Date.parse(view.leases.lister.get(component, "kube-system")?.spec?.acquireTime ?? "") <
      earliestMs;
    const atMs = await view.when(
      view.leases,
      () => identity() !== "" && identity() !== old && !isEarlier(),
      signal,
    );
    return atMs === "never" ? atMs : { atMs, identity: identity() };
  }

  if (signal.aborted) return "never";

  // A request to a hung member may block while the others elect a leader, so polls don't wait for
  // each other.
  const found = Promise.withResolvers<NextLeader>();
  const poll = async () => {
    const identity = await deps.etcdLeader().catch((error) => {
      deps.log.debug("failed to get the etcd leader", { error: errorMessage(error) });
      return "";
    });
    // A partitioned member may still claim to lead an earlier term.
    const isDeposed = parseTerm(identity) < parseTerm(old);
    if (identity !== "" && identity !== old && !isDeposed) {
      found.resolve({ atMs: clock.monotonic(), identity });
    }
  };

  const timer = clock.setInterval(() => void poll(), PERIOD_MS);
  const aborted = untilAborted(signal).then(() => "never" as const);
  return Promise.race([found.promise, aborted]).finally(() => timer.cancel());
}
