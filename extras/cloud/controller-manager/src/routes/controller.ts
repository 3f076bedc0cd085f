import { type Node, Nodes, type Stored, transitionTime } from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";
import { Reconciler } from "@flotilla/controller";
import type { CloudContext } from "../context.ts";
import { tolerateNotFound } from "../tolerate-not-found.ts";
import { planRoutes, withoutCondition } from "./plan.ts";

const ALL = "all";

/** Reconciles the cloud's routes, which carry pod traffic between nodes. */
export function startRouteController(context: CloudContext): Reconciler {
  const { client, clock, cloud, config, informers } = context;
  const nodes = informers.informer(Nodes);
  const recorder = context.recorder("route-controller");

  const controller = new Reconciler(context, {
    name: "node-route-controller",
    reads: [nodes],
    reconcile: async () => {
      const existing = nodes.lister.list();
      const { create, remove } = planRoutes(existing, await cloud.list("routes"));
      // first, because the CIDR may have been reassigned to another node
      for (const id of remove) await cloud.delete("routes", id);
      const failed = new Map<string, string>();
      for (const { node, instance, destination } of create) {
        await cloud.create("routes", { instance, destination }).catch((error: Error) => {
          failed.set(node, error.message);
          const message = `Could not create route ${destination} for node ${node}: ${error.message}`;
          const object = nodes.lister.get(node);
          if (object) recorder.event(object, "Warning", "FailedToCreateRoute", message);
        });
      }
      for (const node of withoutCondition(existing)) {
        await report(node, failed.get(node.metadata.name));
      }
      return { requeueAfterMs: config.routeReconciliationPeriodMs };
    },
  });

  async function report(node: Stored<Node>, failure: string | undefined): Promise<void> {
    const old = node.status?.conditions?.find(({ type }) => type === "NetworkUnavailable");
    const status = failure === undefined ? "False" : "True";
    if (old?.status === status) return;
    const condition = {
      type: "NetworkUnavailable",
      status,
      reason: failure === undefined ? "RouteCreated" : "NoRouteCreated",
      message:
        failure === undefined
          ? "RouteController created a route"
          : "RouteController failed to create a route",
      lastHeartbeatTime: rfc3339(clock.now()),
      lastTransitionTime: transitionTime(old, status, clock.now()),
    };
    const body = { status: { conditions: [condition] } };
    await tolerateNotFound(
      client.patch(
        Nodes,
        node.metadata.name,
        { type: "strategic", body },
        { subresource: "status" },
      ),
    );
  }

  controller.watch(nodes, () => ALL, {
    changed: ({ spec }: Node, old: Node) =>
      spec?.providerID !== old.spec?.providerID || spec?.podCIDR !== old.spec?.podCIDR,
  });
  return controller;
}
