import type { Fault } from "@flotilla/rpc/control";
import { UsageError } from "../errors.ts";
import type { Target } from "../targets.ts";

/**
 * Replaces a leader alias with the current leader, such as "etcd@cp2" for "etcd-leader". Leadership
 * may move, but the fault must be healed where it was injected.
 * @throws UsageError if there is no leader
 */
export async function pinTarget(
  fault: Fault,
  find: (text: string) => Promise<Target>,
): Promise<Fault> {
  const { kind } = fault;
  if (kind?.$case !== "process" || !kind.value.target.endsWith("-leader")) return fault;
  const found = await find(kind.value.target);
  if (found.kind === "unknown") throw new UsageError(found.why);
  if (found.kind === "node") return fault;
  const [{ component, node }] = found.components as [(typeof found.components)[number]];
  return { kind: { $case: "process", value: { ...kind.value, target: `${component}@${node}` } } };
}
