import { encodeFault, identifyFault } from "@flotilla/faults";
import type { Fault } from "@flotilla/rpc/control";
import { UsageError } from "../errors.ts";
import type { Target } from "../targets.ts";

/**
 * Replaces a leader alias with the current leader, such as "etcd@cp2" for "etcd-leader". Leadership
 * may move, but the fault must be healed where it was injected. `down` on a node becomes the fault
 * that it is, `power-off`.
 * @throws UsageError if there is no leader
 */
export async function pinTarget(
  fault: Fault,
  find: (text: string) => Promise<Target>,
): Promise<Fault> {
  const { kind } = fault;
  if (kind?.$case !== "process") return fault;

  const { target } = kind.value;
  if (!target.endsWith("-leader")) {
    const isPowerOff = identifyFault(fault) === "down" && (await find(target)).kind === "node";
    return isPowerOff ? encodeFault({ action: "power-off", targets: [target] }) : fault;
  }

  const found = await find(target);
  if (found.kind === "unknown") throw new UsageError(found.why);
  if (found.kind === "node") return fault;
  const [{ component, node }] = found.components as [(typeof found.components)[number]];
  return { kind: { $case: "process", value: { ...kind.value, target: `${component}@${node}` } } };
}
