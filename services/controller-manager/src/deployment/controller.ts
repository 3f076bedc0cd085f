import {
  type Deployment,
  Deployments,
  getControllerRef,
  isOfType,
  isPodTerminal,
  matchesLabelSelector,
  type Pod,
  Pods,
  type ReplicaSet,
  ReplicaSets,
} from "@flotilla/api";
import { splitKey } from "@flotilla/client";
import { claimantKeys, selfKey } from "@flotilla/controller";
import { type Needs, startReconciler } from "../context.ts";
import { claim } from "../shared/claim.ts";
import { controllerIndex, listOwned, ownedOrOrphaned } from "../shared/indexes.ts";
import { executePlan } from "./actions.ts";
import { planDeployment } from "./plan.ts";

/** Creates, scales and deletes each Deployment's ReplicaSets as `planDeployment` decides. */
export function startDeploymentController(
  context: Needs<"client" | "informers" | "recorder", "concurrentSyncs">,
): void {
  const { client, clock, informers } = context;
  const recorder = context.recorder("deployment-controller");
  const deployments = informers.informer(Deployments);
  const sets = informers.informer(ReplicaSets, { indexers: controllerIndex });
  const pods = informers.informer(Pods, { indexers: controllerIndex });

  const controller = startReconciler(context, [deployments, sets, pods], {
    name: "deployment",
    workers: context.config.concurrentSyncs.deployment,
    traces: { kind: "Deployment", lister: deployments.lister },
    reconcile: async (key) => {
      const { name, namespace } = splitKey(key);
      const deployment = deployments.lister.get(name, namespace);
      if (!deployment) return;

      if (selectsEverything(deployment)) {
        recorder.event(
          deployment,
          "Warning",
          "SelectingAll",
          "This deployment is selecting all pods. A non-empty selector is required.",
        );
        return;
      }

      const candidates = ownedOrOrphaned(sets.lister, deployment.metadata);
      const owned = await claim(
        context,
        Deployments,
        deployment,
        deployment.spec?.selector,
        ReplicaSets,
        candidates,
      );

      const plan = planDeployment({
        deployment,
        sets: owned,
        oldPodsRunning: (set) => oldPodsRunning(owned, set),
        nowMs: clock.now(),
      });
      await executePlan({ client, clock, recorder }, deployment, plan);

      return plan.requeueAfterMs === undefined
        ? undefined
        : { requeueAfterMs: plan.requeueAfterMs };
    },
  });

  function oldPodsRunning(owned: ReplicaSet[], newSet: ReplicaSet | undefined): boolean {
    const old = owned.filter((set) => set.metadata.uid !== newSet?.metadata.uid);
    return old.some((set) =>
      listOwned(pods.lister, set.metadata).some((pod) => !isPodTerminal(pod)),
    );
  }

  const claimants = claimantKeys(
    Deployments,
    deployments.lister,
    (deployment, set: ReplicaSet) =>
      !selectsEverything(deployment) &&
      matchesLabelSelector(deployment.spec?.selector, set.metadata.labels),
  );
  controller.watch(deployments, selfKey);
  controller.watch(sets, claimants);
  // Recreate continues when the last old pod has been deleted.
  const findReplicaSet = (pod: Pod) => {
    const owner = getControllerRef(pod);
    return owner && isOfType(owner, ReplicaSets)
      ? sets.lister.get(owner.name, pod.metadata.namespace)
      : undefined;
  };
  controller.watch(
    pods,
    (pod) => {
      const set = findReplicaSet(pod);
      return set && claimants(set);
    },
    { on: ["delete"] },
  );
}

function selectsEverything(deployment: Deployment): boolean {
  const { matchLabels = {}, matchExpressions = [] } = deployment.spec?.selector ?? {};
  return Object.keys(matchLabels ?? {}).length === 0 && (matchExpressions ?? []).length === 0;
}
