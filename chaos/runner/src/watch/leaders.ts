import { type Clock, errorMessage, type Logger, untilAborted } from "@flotilla/base";
import type { ClusterView } from "./cluster-view.ts";

/** The store elects within a fraction of a second. */
const PERIOD_MS = 20;

export interface NextLeader {
  at_ms: number;
  identity: string;
}

export interface LeaderPorts {
  clock: Clock;
  log: Logger;
  view: ClusterView;
  /** Identifies the present leader of the store, by a text that is different each time somebody becomes the leader; "" for none. */
  storeLeader: () => Promise<string>;
}

/** Returns who leads a component now, or "" if nobody does. */
export async function leaderOf(component: string, { view, storeLeader }: LeaderPorts): Promise<string> {
  return component === "etcd" ? storeLeader() : holderOf(component, view);
}

const holderOf = (component: string, { leases }: ClusterView): string =>
  leases.lister.get(component, "kube-system")?.spec?.holderIdentity ?? "";

/** Resolves to the next leader of a component and when it was seen, or to "never" when `signal` aborts before. @param old the leader before */
export async function nextLeader(component: string, old: string, ports: LeaderPorts, signal: AbortSignal): Promise<NextLeader | "never"> {
  const { clock, view } = ports;
  if (component !== "etcd") {
    const identity = () => holderOf(component, view);
    const at_ms = await view.when(view.leases, () => identity() !== "" && identity() !== old, signal);
    return at_ms === "never" ? at_ms : { at_ms, identity: identity() };
  }
  if (signal.aborted) return "never";
  // An answer may take long if a member hangs, and the others may have elected meanwhile. So the next question doesn't wait for it.
  const found = Promise.withResolvers<NextLeader>();
  const ask = async () => {
    const identity = await ports.storeLeader().catch((error) => {
      ports.log.debug("failed to get the etcd leader", { error: errorMessage(error) });
      return "";
    });
    if (identity !== "" && identity !== old) found.resolve({ at_ms: clock.monotonic(), identity });
  };
  const timer = clock.setInterval(() => void ask(), PERIOD_MS);
  const given = untilAborted(signal).then(() => "never" as const);
  return Promise.race([found.promise, given]).finally(() => timer.cancel());
}
