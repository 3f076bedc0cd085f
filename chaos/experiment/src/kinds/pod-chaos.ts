import { isMirrorPod, isNotFound, type Pod, Pods, type Stored } from "@flotilla/api";
import { FAULTS } from "@flotilla/faults";
import { type Fault, ProcessFault_State } from "@flotilla/rpc/control";
import {
  describe,
  formatTarget,
  getHits,
  getPodId,
  isStaticPod,
  locatePod,
  type PodTarget,
  podTargets,
  requireContainers,
  runningTargets,
} from "./components.ts";
import {
  type Done,
  type FaultContext,
  type FaultKind,
  type Injection,
  NOTHING_HIT,
  NoTargetError,
} from "./fault-kind.ts";
import { forbids, requires } from "./rules.ts";
import { choice, object, texts, withDescription } from "./schema.ts";
import { CHOICE_RULES, POD_TARGETS, type PodTargets } from "./selector.ts";

interface PodChaos extends PodTargets {
  action: "pod-kill" | "pod-failure" | "pod-pause" | "container-kill";
  gracePeriod: number;
  containerNames?: string[];
}

/**
 * Kills pods, keeps their containers stopped, or pauses them. "pod-pause" is specific to Flotilla.
 */
export const podChaos: FaultKind<PodChaos> = {
  name: "PodChaos",
  field: "podChaos",
  schema: withDescription(
    "Kills, stops or freezes pods or their containers.",
    object(
      {
        ...POD_TARGETS,
        action: withDescription(
          "`pod-kill` deletes the pod, `container-kill` kills containers once, `pod-failure` keeps them stopped, and `pod-pause` (specific to Flotilla) freezes them.",
          choice("pod-kill", "pod-failure", "pod-pause", "container-kill"),
        ),
        gracePeriod: withDescription("The grace period for `pod-kill`, in seconds.", {
          type: "integer",
          minimum: 0,
          default: 0,
        }),
        containerNames: withDescription(
          "The containers to target. Required for `container-kill`, and not allowed for `pod-kill`. Defaults to all containers.",
          { ...texts, minItems: 1 },
        ),
      },
      ["action", "mode", "selector"],
      [
        ...CHOICE_RULES,
        forbids("containerNames", "self.action == 'pod-kill'", "pod-kill deletes the whole pod"),
        requires(
          "containerNames",
          "self.action == 'container-kill'",
          "for the action container-kill",
        ),
        {
          rule: "self.action == 'pod-kill' || !has(self.gracePeriod) || self.gracePeriod == 0",
          message: "only applies to pod-kill",
          fieldPath: ".gracePeriod",
          reason: "FieldValueForbidden",
        },
      ],
    ),
  ),
  isInstant: ({ action }) => action === "pod-kill" || action === "container-kill",
  injections(spec, context) {
    const targets =
      spec.action === "pod-kill" ? podTargets(spec, context) : runningTargets(spec, context);
    return targets.map((target) => ({
      ...(target.component
        ? onComponent(spec, target.pod, target.component, context)
        : onPod(spec, target, context)),
      ...(isDown(spec, target) && { isTargetDown: true }),
    }));
  },
};

function isDown({ action, containerNames }: PodChaos, { pod, component }: PodTarget): boolean {
  if (component) return component.state === "exited";
  // A node that has just booted hasn't started its components yet, and their mirror pods still have
  // the old status.
  if (isStaticPod(pod) && pod.metadata.labels?.["tier"] === "control-plane") return true;
  const statuses =
    pod.status?.containerStatuses?.filter(({ name }) => containerNames?.includes(name) ?? true) ??
    [];
  return action !== "pod-kill" && statuses.some(({ state }) => state?.waiting ?? state?.terminated);
}

/**
 * Builds an injection into a component's process, because deleting a static pod doesn't stop it.
 */
function onComponent(
  { action, containerNames = [] }: PodChaos,
  pod: Stored<Pod>,
  component: NonNullable<PodTarget["component"]>,
  context: FaultContext,
): Injection {
  requireContainers(pod, containerNames);
  const target = formatTarget(component);
  const injection = { id: getPodId(pod), what: describe(component), hits: getHits(component) };
  switch (action) {
    case "pod-kill":
    case "container-kill":
      return { ...injection, kind: "once", run: () => context.kill(target) };
    case "pod-failure":
      return {
        ...injection,
        kind: "sustained",
        fault: containerFault(pod, containerNames, "keep stopped"),
      };
    case "pod-pause":
      return {
        ...injection,
        kind: "sustained",
        fault: { kind: { $case: "process", value: { target, state: ProcessFault_State.PAUSED } } },
      };
  }
}

function onPod(
  { action, containerNames = [], gracePeriod }: PodChaos,
  { pod }: PodTarget,
  context: FaultContext,
): Injection {
  const id = getPodId(pod);
  requireContainers(pod, containerNames);
  if (isMirrorPod(pod) && !isStaticPod(pod)) {
    throw new NoTargetError(`${id} is a static pod; these can only be targeted in kube-system`);
  }

  const injection = { id, what: `pod ${id}`, hits: NOTHING_HIT };
  const killContainers = () => context.injectOnce(containerFault(pod, containerNames, "kill"));

  switch (action) {
    case "pod-kill": {
      // Deleting a mirror pod would leave its containers running.
      if (isStaticPod(pod)) return { ...injection, kind: "once", run: killContainers };
      const hits = { ...NOTHING_HIT, pods: [pod.metadata.uid] };
      const { predicate } = FAULTS["pod-kill"];
      return {
        ...injection,
        hits,
        predicate,
        kind: "once",
        run: () => deletePod(pod, gracePeriod, context),
      };
    }
    case "container-kill":
      return { ...injection, kind: "once", run: killContainers };
    case "pod-failure":
      if (pod.spec?.restartPolicy === "Never") {
        throw new NoTargetError(
          `${id} has the restartPolicy Never, so it would not recover; use pod-pause or pod-kill`,
        );
      }
      return {
        ...injection,
        kind: "sustained",
        fault: containerFault(pod, containerNames, "keep stopped"),
      };
    case "pod-pause":
      return {
        ...injection,
        kind: "sustained",
        fault: containerFault(pod, containerNames, "pause"),
      };
  }
}

/** Builds a fault for the named containers of a pod, or for all if none is named. */
function containerFault(
  pod: Stored<Pod>,
  containers: string[],
  effect: "kill" | "keep stopped" | "pause",
): Fault {
  const { node, uid: podUid } = locatePod(pod);
  const state = effect === "pause" ? ProcessFault_State.PAUSED : ProcessFault_State.DOWN;
  return {
    kind: {
      $case: "container",
      value: { node, podUid, containers, state, keepStopped: effect === "keep stopped" },
    },
  };
}

async function deletePod(
  { metadata: { name, namespace, uid } }: Stored<Pod>,
  gracePeriodSeconds: number,
  { api, now }: FaultContext,
): Promise<Done> {
  const atMs = now();
  await api.delete(Pods, name, { namespace, gracePeriodSeconds, preconditions: { uid } });
  const left = await api.get(Pods, name, { namespace }).catch((error) => {
    if (isNotFound(error)) return undefined;
    throw error;
  });
  if (left?.metadata.uid === uid && !left?.metadata.deletionTimestamp) {
    throw new Error(`${namespace}/${name} was not deleted`);
  }
  return { message: `deleted pod ${namespace}/${name}`, atMs };
}
