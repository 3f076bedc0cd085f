import { type Clock, sleep } from "@flotilla/base";
import { type Target as AnyTarget, ledComponent, resolveTarget } from "@flotilla/control";
import type { ComponentStatus } from "../nodes/index.ts";
import type { Cluster } from "./cluster.ts";

/** A machine, or components as they are now. */
export type Target = AnyTarget<ComponentStatus>;

/** What has to be known about a cluster to find a target in it. */
export type Searched = Pick<Cluster, "components" | "leader"> & { all(): readonly { name: string }[] };

/** A leader is waited for this long, because an election may be under way, or the members may answer late on a busy machine. */
const LEADER_WAIT_MS = 10_000;
const LEADER_PAUSE_MS = 100;

/** Finds what the user means in the present cluster. It asks only the machine that the text names, if there is one. */
export async function findTarget(cluster: Searched, clock: Clock, text: string): Promise<Target> {
  const names = cluster.all().map(({ name }) => name);
  const machine = names.find((name) => text === name || text.endsWith(`@${name}`));
  if (text === machine) return { kind: "machine", name: text };
  const led = ledComponent(text);
  const end_ms = clock.monotonic() + LEADER_WAIT_MS;
  for (;;) {
    const components = await cluster.components(({ name }) => machine === undefined || name === machine);
    // The leader is asked for last, so that it has the least time to change before something is done to it.
    const leaders = led ? { [led]: (await cluster.leader(led))?.split("_")[0] } : {};
    const target = resolveTarget(text, names, components, leaders);
    if (!led || target.kind !== "unknown" || clock.monotonic() >= end_ms) return target;
    await sleep(clock, LEADER_PAUSE_MS);
  }
}
