// The steps of the guided tour: the changes that each makes, and how its completion is detected.
import { type Fleet, type NodeView, podState } from "../state/fleet.ts";
import type { Requests } from "../state/requests.ts";
import type { Roles } from "../text/guide-en.ts";

/** The desired state of the control plane nodes during a step. */
interface DesiredState {
  off: readonly string[];
  /** The node that is partitioned from the other control plane nodes. */
  cut?: string;
}

export interface Step {
  name: "write" | "one" | "two" | "cut" | "heal";
  scene(roles: Roles, names: readonly string[]): DesiredState;
  /** Returns whether the cluster has reached the state that the step demonstrates. */
  isShown(fleet: Fleet, before: Roles): boolean;
}

/** The partition expires after this time, even if the tour is abandoned. */
const PARTITION_MS = 15 * 60_000;
/** A member that lags by fewer entries than this has caught up. */
const MAX_LAG = 20;
const PODS = 3;
/**
 * The name of the tour's Deployment. It isn't "web", which the terminal and many tutorials suggest
 * for the user's own.
 */
const NAME = "tour";

/** A workload that keeps running throughout the tour. */
const WEB = `apiVersion: apps/v1
kind: Deployment
metadata: { name: ${NAME} }
spec:
  replicas: ${PODS}
  selector: { matchLabels: { app: ${NAME} } }
  template:
    metadata: { labels: { app: ${NAME} } }
    spec: { containers: [{ name: ${NAME}, image: nginx }] }
`;

const isRunning = ({ entry }: NodeView) => entry.state === "running";
const listControlPlaneNames = ({ controlPlanes }: Fleet) => controlPlanes.map(({ name }) => name);

/**
 * Assigns the running control plane nodes their roles in the tour.
 * @param isolated the node that was isolated in an earlier step
 */
export function getRoles(fleet: Fleet, isolated = ""): Roles {
  const running = fleet.controlPlanes.filter(isRunning).map(({ name }) => name);
  const leader = fleet.leader ?? running[0] ?? "";
  return {
    leader,
    other: running.find((name) => name !== leader && name !== isolated) ?? "",
    isolated,
  };
}

export const STEPS: readonly Step[] = [
  {
    name: "write",
    scene: () => ({ off: [] }),
    isShown: ({ workers }) =>
      workers
        .flatMap(({ pods }) => pods)
        .filter((pod) => pod.key.startsWith(`pod/default/${NAME}-`) && podState(pod) === "ready")
        .length >= PODS,
  },
  {
    name: "one",
    scene: ({ leader }) => ({ off: [leader] }),
    isShown: ({ leader, controlPlanes }, before) =>
      leader !== undefined &&
      leader !== before.leader &&
      controlPlanes.some((node) => node.name === before.leader && !isRunning(node)),
  },
  {
    name: "two",
    scene: ({ leader }, names) => ({ off: names.filter((name) => name !== leader) }),
    isShown: ({ leader, controlPlanes }) =>
      leader === undefined && controlPlanes.filter(isRunning).length === 1,
  },
  {
    name: "cut",
    scene: ({ isolated }) => ({ off: [], cut: isolated }),
    isShown: ({ leader, controlPlanes }, { isolated }) =>
      leader !== undefined &&
      leader !== isolated &&
      controlPlanes.every(isRunning) &&
      controlPlanes.some(({ name, faults }) => name === isolated && faults.length > 0),
  },
  {
    name: "heal",
    scene: () => ({ off: [] }),
    isShown: ({ leader, last, controlPlanes }, { isolated }) => {
      const node = controlPlanes.find(({ name }) => name === isolated);
      return (
        leader !== undefined &&
        node?.faults.length === 0 &&
        last - (node.member?.last ?? 0) < MAX_LAG
      );
    },
  },
];

/**
 * Reconciles the cluster to a step's desired state, even if the user has changed it in the
 * meantime.
 */
export async function runStep(
  step: Step,
  fleet: Fleet,
  roles: Roles,
  requests: Requests,
): Promise<void> {
  const names = listControlPlaneNames(fleet);
  const { off, cut } = step.scene(roles, names);
  if (step.name === "write") await requests.apply(WEB);
  if (fleet.controlPlanes.some(({ faults }) => faults.length > 0)) await requests.heal();
  for (const node of fleet.controlPlanes) {
    if (isRunning(node) !== off.includes(node.name)) continue;
    await requests.act({ action: isRunning(node) ? "stop" : "start", target: node.name });
  }
  if (!cut) return;
  for (const name of names) {
    if (name !== cut) {
      await requests.inject({
        action: "partition",
        targets: [cut, name],
        durationMs: PARTITION_MS,
      });
    }
  }
}
