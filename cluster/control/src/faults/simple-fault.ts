import {
  type Fault,
  type InjectSimpleRequest,
  NetworkFault,
  ProcessFault_State,
} from "@flotilla/rpc/control";
import { FaultSet } from "@flotilla/rpc/control/faults";
import { UsageError } from "../errors.ts";

const STATES: Record<string, ProcessFault_State> = {
  pause: ProcessFault_State.PAUSED,
  down: ProcessFault_State.DOWN,
};

const LINK_FAULTS = ["cut", "delay", "loss"];

/**
 * Translates a `flotilla chaos inject` request into a fault.
 * @throws UsageError
 */
export function simpleFault({
  action,
  targets,
  oneWay,
  lossPercent,
  delayMs,
  durationMs,
}: Omit<InjectSimpleRequest, "owner">): Fault {
  if (durationMs <= 0) throw new UsageError("a fault requires a duration");

  const state = STATES[action];
  if (state !== undefined) {
    const [target] = targets;
    if (!target || targets.length !== 1)
      throw new UsageError(`${action} takes one node or component`);
    return { kind: { $case: "process", value: { target, state } } };
  }

  if (action === "slow-disk") {
    const [node] = targets;
    if (!node || targets.length !== 1)
      throw new UsageError("slow-disk takes one control plane node");
    if (!(delayMs > 0)) throw new UsageError("slow-disk takes a duration, such as 500 ms");
    const disk = { syncDelayMs: delayMs, syncFailurePermille: 0, full: false, fullAfterBytes: 0 };
    return { kind: { $case: "etcd", value: { node, faults: FaultSet.create({ disk }) } } };
  }

  if (action === "stale-reads") {
    const [node] = targets;
    if (!node || targets.length !== 1)
      throw new UsageError("stale-reads takes one control plane node");
    return { kind: { $case: "staleReads", value: { node } } };
  }

  if (action === "zone-outage") {
    const [zone] = targets;
    if (!zone || targets.length !== 1) throw new UsageError("zone-outage takes one zone");
    return { kind: { $case: "power", value: { nodes: [], zone } } };
  }

  if (!LINK_FAULTS.includes(action)) {
    throw new UsageError(
      `there is no fault "${action}"; use ${LINK_FAULTS.join(", ")}, pause, down, zone-outage, slow-disk or stale-reads`,
    );
  }

  const [from, ...peers] = targets;
  if (!from || peers.length === 0 || peers.includes(""))
    throw new UsageError(`${action} takes two nodes`);
  if (action === "loss" && !(lossPercent > 0 && lossPercent <= 100))
    throw new UsageError("loss takes a percentage from 1 to 100");
  if (action === "delay" && !(delayMs > 0))
    throw new UsageError("delay takes a duration, such as 100 ms");

  const flow = (a: string, b: string) => ({ from: a, to: b, toPorts: [], fromPorts: [] });
  const flows = peers.flatMap((to) => [flow(from, to), ...(oneWay ? [] : [flow(to, from)])]);
  const what = {
    cut: { lossPermille: 1000 },
    loss: { lossPermille: lossPercent * 10 },
    delay: { delayMs },
  }[action];
  return { kind: { $case: "network", value: NetworkFault.create({ flows, ...what }) } };
}
