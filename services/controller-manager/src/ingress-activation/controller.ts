import {
  BUILTIN_GATEWAY_CONTROLLER,
  Deployments,
  IngressClasses,
  Ingresses,
  isBuiltinIngress,
  type KubeObject,
  type ResourceType,
} from "@flotilla/api";
import { GATEWAY_GROUP, type Gateway, type GatewayClass } from "@flotilla/api/gateway-api.ts";
import type { Informer } from "@flotilla/client";
import { type Needs, startReconciler } from "../context.ts";
import { CustomTypes } from "../shared/custom-types.ts";
import { planActivation } from "./plan.ts";

const NAMESPACE = "kube-system";
const NAME = "ingress";

/**
 * Starts the cluster's own proxy for Ingresses and Gateways (the Deployment `ingress` in
 * kube-system) when the first of them appears, and stops it after the last one has been deleted. So
 * clusters that don't need the proxy don't pay for it.
 */
export function startIngressActivation(context: Needs<"client" | "informers" | "recorder">): void {
  const { client, informers, clock } = context;
  const recorder = context.recorder("ingress-activation-controller");
  const deployments = informers.informer(Deployments);
  const ingresses = informers.informer(Ingresses);
  const classes = informers.informer(IngressClasses);
  /**
   * The informers for Gateways and their classes, which only exist while their
   * CustomResourceDefinitions do.
   */
  const custom = new Map<string, { informer: Informer<KubeObject>; unwatch(): void }>();
  let unusedSinceMs: number | undefined;

  /** Returns an object that needs the proxy. */
  const findConsumer = (): KubeObject | undefined => {
    const ingress = ingresses.lister
      .list()
      .find((one) => isBuiltinIngress(one, (name) => classes.lister.get(name)));
    if (ingress) return ingress;
    const all = <T extends KubeObject>(kind: string) =>
      (custom.get(kind)?.informer.lister.list() ?? []) as T[];
    const owned = all<GatewayClass>("GatewayClass").filter(
      ({ spec }) => spec?.controllerName === BUILTIN_GATEWAY_CONTROLLER,
    );
    return all<Gateway>("Gateway").find(({ spec }) =>
      owned.some(({ metadata }) => metadata.name === spec?.gatewayClassName),
    );
  };

  const reconciler = startReconciler(context, [deployments, ingresses, classes], {
    name: "ingress_activation",
    reconcile: async () => {
      const deployment = deployments.lister.get(NAME, NAMESPACE);
      if (!deployment) return;

      const consumer = findConsumer();
      if (consumer) {
        unusedSinceMs = undefined;
      } else {
        unusedSinceMs ??= clock.monotonic();
      }

      const step = planActivation(
        deployment,
        unusedSinceMs === undefined ? undefined : clock.monotonic() - unusedSinceMs,
      );
      if (step.kind === "none") return;
      if (step.kind === "wait") return { requeueAfterMs: step.restMs };

      await client.update(Deployments, {
        ...deployment,
        spec: { ...deployment.spec, replicas: step.replicas },
      });

      const { kind, metadata } = consumer ?? { metadata: {} };
      const why = consumer
        ? `${kind} ${metadata.namespace}/${metadata.name} needs it`
        : "no Ingress and no Gateway is left that needs it";
      recorder.event(
        deployment,
        "Normal",
        consumer ? "Started" : "Stopped",
        `Scaled to ${step.replicas}, because ${why}`,
      );
      return;
    },
  });
  const always = () => NAME;
  reconciler.watch(deployments, ({ metadata }) =>
    metadata.name === NAME && metadata.namespace === NAMESPACE ? NAME : undefined,
  );
  reconciler.watch(ingresses, always);
  reconciler.watch(classes, always);
  new CustomTypes(context).subscribe({
    added(type: ResourceType<KubeObject>) {
      if (type.group !== GATEWAY_GROUP || !["Gateway", "GatewayClass"].includes(type.kind)) return;
      const informer = informers.informer(type);
      custom.set(type.kind, { informer, unwatch: reconciler.watch(informer, always) });
    },
    removed({ group, kind }) {
      if (group !== GATEWAY_GROUP) return;
      custom.get(kind)?.unwatch();
      custom.delete(kind);
    },
  });
}
