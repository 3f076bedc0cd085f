import type { Clock } from "@flotilla/base";
import { UsageError } from "@flotilla/control/errors.ts";
import type { Acted, Key, LiveTable } from "@flotilla/recording";
import { LifecycleAction, type RunActionReply } from "@flotilla/rpc/control";
import type { BrowserCluster, SimulatedNode } from "./cluster.ts";
import { findTarget, listComponents } from "./targets.ts";

const NAMES = {
  [LifecycleAction.KILL]: { now: "kill", past: "killed" },
  [LifecycleAction.PAUSE]: { now: "pause", past: "paused" },
  [LifecycleAction.RESUME]: { now: "resume", past: "resumed" },
  [LifecycleAction.RESTART]: { now: "restart", past: "restarted" },
} as const satisfies Record<LifecycleAction, { now: Acted["action"]; past: string }>;

export interface ActionDeps {
  readonly clock: Clock;
  readonly cluster: BrowserCluster;
  readonly live: LiveTable;
  /** Returns the UID of a pod that the dashboard shows. */
  readonly findUid: (pod: Key<"pod">) => Promise<string | undefined>;
}

/**
 * Kills, pauses, resumes or restarts a component, a node or a pod.
 * @param text a target of `flotilla kill`
 * @throws UsageError
 */
export async function act(
  deps: ActionDeps,
  action: LifecycleAction,
  text: string,
): Promise<RunActionReply> {
  const { clock, cluster, live } = deps;
  const atMs = clock.now();
  const note = (targets: Key[]) =>
    live.report({ type: "acted", at: atMs, action: NAMES[action].now, targets });

  if (text.startsWith("pod/")) {
    const pod = text as Key<"pod">;
    const message = await actOnPod(deps, action, pod);
    note([pod]);
    return { components: [], message, atMs };
  }

  const target = findTarget(cluster, live, text);
  if (target.kind === "unknown") throw new UsageError(target.why);
  if (target.kind === "node") {
    note([`node/${target.name}`]);
    return { components: [], message: actOnNode(cluster.node(target.name)!, action), atMs };
  }

  const { components } = target;
  const processes = components.flatMap(({ node, component }) =>
    listComponents(cluster).filter((one) => one.node === node && one.component === component),
  );
  const dead = components.find(({ state }) => state === "exited");
  if (dead) throw new UsageError(`${dead.name} is not running; retry`);

  note(components.map(({ node, component }): Key => `process/${node}/${component}`));
  for (const process of processes) {
    if (action === LifecycleAction.PAUSE) {
      process.pause();
    } else if (action === LifecycleAction.RESUME) {
      process.resume();
    } else {
      process.kill();
    }
  }

  const listed = components.map(({ name, pid }) => `${name} (pid ${pid})`).join(", ");
  return {
    components: components.map((one) => ({ ...one, leader: false })),
    message: `${NAMES[action].past} ${listed}`,
    atMs,
  };
}

/** Returns a human-readable result. */
function actOnNode(node: SimulatedNode, action: LifecycleAction): string {
  const { name } = node.facts;
  if (action === LifecycleAction.KILL) {
    node.powerOff();
    return `killed ${name} and all of its processes; start it with: flotilla start ${name}`;
  }
  if (action === LifecycleAction.PAUSE) {
    if (node.state === "dead") {
      throw new UsageError(`${name} is not running; start it with: flotilla start ${name}`);
    }
    node.pause();
    return `paused ${name}; resume it with: flotilla resume ${name}`;
  }
  if (action === LifecycleAction.RESUME && node.state !== "dead") {
    node.resume();
    return `resumed ${name}`;
  }
  if (node.state !== "dead") node.powerOff();
  node.powerOn();
  return `started ${name}`;
}

async function actOnPod(
  { cluster, live, findUid }: ActionDeps,
  action: LifecycleAction,
  pod: Key<"pod">,
): Promise<string> {
  const uid = await findUid(pod);
  const runtime = cluster.node(live.get(pod)?.node ?? "")?.runtime;
  const name = pod.slice("pod/".length);
  if (!uid || !runtime) {
    throw new UsageError(`there is no pod "${name}" on any node; see: kubectl get pods -A`);
  }
  if (action === LifecycleAction.PAUSE || action === LifecycleAction.RESUME) {
    throw needsRealCluster("Pausing a pod");
  }
  const killed = runtime.killPod(uid);
  if (killed.length === 0) throw new UsageError(`no container of ${name} is running`);
  return `killed ${killed.join(", ")} of ${name}`;
}

/**
 * Returns the error for operations that the playground doesn't support. It names the command that
 * starts a real cluster.
 */
export const needsRealCluster = (what: string): UsageError =>
  new UsageError(
    `${what} needs a cluster with real nodes. On your own computer, this starts one: npm start`,
  );
