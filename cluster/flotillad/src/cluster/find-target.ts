import { type Clock, waitFor } from "@flotilla/base";
import { type Target as AnyTarget, parseLeaderAlias, resolveTarget } from "@flotilla/control";
import { type ComponentStatus, type HollowNodes, notOnHollowNode } from "../nodes/index.ts";
import type { Cluster } from "./cluster.ts";

/** A node, or components with their current status. */
export type Target = AnyTarget<ComponentStatus>;

/** The subset of `Cluster` that is needed to resolve a target. */
export type TargetSource = Pick<Cluster, "components" | "leader"> & {
  all(): readonly { name: string }[];
  hollow?: Pick<HollowNodes, "has">;
};

/**
 * How long to wait for a leader. An election may be in progress, or members may respond slowly on a
 * loaded host.
 */
const LEADER_WAIT_MS = 10_000;
const LEADER_POLL_INTERVAL_MS = 100;

/** Resolves a target on the real nodes. If the text names a node, only that node is queried. */
export async function findTarget(
  cluster: TargetSource,
  clock: Clock,
  text: string,
): Promise<Target> {
  const nodeName = text.slice(text.indexOf("@") + 1);
  if (cluster.hollow?.has(nodeName)) return { kind: "unknown", why: notOnHollowNode(nodeName) };
  const names = cluster.all().map(({ name }) => name);
  const node = names.find((name) => text === name || text.endsWith(`@${name}`));
  if (text === node) return { kind: "node", name: text };
  const elected = parseLeaderAlias(text);

  const resolve = async () => {
    const components = await cluster.components(({ name }) => node === undefined || name === node);
    // Query the leader last, to minimize the window in which it can change before the caller acts
    // on it.
    const leaders = elected ? { [elected]: (await cluster.leader(elected))?.split("_")[0] } : {};
    return resolveTarget(text, names, components, leaders);
  };
  let target = await resolve();
  if (elected && target.kind === "unknown") {
    const polling = { timeoutMs: LEADER_WAIT_MS, intervalMs: LEADER_POLL_INTERVAL_MS };
    await waitFor(clock, polling, async () => {
      target = await resolve();
      return target.kind !== "unknown";
    });
  }
  return target;
}
