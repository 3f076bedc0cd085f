import { COMPONENT_ORDER } from "@flotilla/cluster-spec/manifests/index.ts";
import type { Component } from "@flotilla/rpc/control";
import { NodeComponent_State } from "@flotilla/rpc/node";
import type { Leaders } from "../targets.ts";

/** The names of the states that an agent reports. */
export const COMPONENT_STATES = {
  [NodeComponent_State.EXITED]: "exited",
  [NodeComponent_State.RUNNING]: "running",
  [NodeComponent_State.PAUSED]: "paused",
} as const;

/**
 * Sorts components as `flotilla status` lists them, and adds their leadership and readiness. A
 * component that isn't running is no leader, even if its Lease hasn't expired yet.
 * @param unready the names of those that fail their readiness probes
 */
export function describeComponents(
  components: readonly Omit<Component, "leader">[],
  leaders: Leaders,
  unready: ReadonlySet<string>,
): Component[] {
  const rank = ({ component }: Component) => {
    const at = COMPONENT_ORDER.indexOf(component);
    return at < 0 ? COMPONENT_ORDER.length : at;
  };

  return components
    .map((each) => ({
      ...each,
      state: each.state === "running" && unready.has(each.name) ? "not ready" : each.state,
      leader:
        ["running", "not ready"].includes(each.state) &&
        leaders[each.component as keyof Leaders] === each.node,
    }))
    .sort((a, b) => rank(a) - rank(b));
}
