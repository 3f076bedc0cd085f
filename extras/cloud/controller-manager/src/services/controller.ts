import {
  isExternallyAccessible,
  jsonEqual,
  type Node,
  Nodes,
  type Service,
  Services,
  type Stored,
} from "@flotilla/api";
import { type EventRecorder, objectKey, splitKey } from "@flotilla/client";
import type { LoadBalancerSpec } from "@flotilla/cloud-api";
import { Reconciler, selfKey } from "@flotilla/controller";
import type { CloudContext } from "../context.ts";
import { tolerateNotFound } from "../tolerate-not-found.ts";
import { buildBalancerSpec, FINALIZER, getBalancerId, wantsLoadBalancer } from "./plan.ts";

/**
 * Provisions a cloud load balancer for each Service of type LoadBalancer, and deletes it with the
 * Service.
 */
export function startServiceController(context: CloudContext): Reconciler {
  const { config, informers } = context;
  const services = informers.informer(Services);
  const nodes = informers.informer(Nodes);
  const balancers = new Balancers(context, context.recorder("service-controller"));

  const controller = new Reconciler(context, {
    name: "service-lb-controller",
    workers: config.concurrentServiceSyncs,
    reads: [services, nodes],
    reconcile: async (key) => {
      const { name, namespace } = splitKey(key);
      const service = services.lister.get(name, namespace);
      if (!service) return balancers.forget(key);
      if (wantsLoadBalancer(service)) return balancers.ensure(service, nodes.lister.list());
      if (service.metadata.finalizers?.includes(FINALIZER)) await balancers.release(service);
    },
  });
  controller.watch(services, selfKey);
  const loadBalancerServiceKeys = () =>
    services.lister
      .list()
      .filter(wantsLoadBalancer)
      .map(({ metadata }) => objectKey(metadata));
  // All nodes are backends, except those that a user or an autoscaler has excluded.
  controller.watch(nodes, loadBalancerServiceKeys, {
    changed: (node: Node, old: Node) =>
      node.spec?.providerID !== old.spec?.providerID ||
      isExternallyAccessible(node) !== isExternallyAccessible(old),
  });
  return controller;
}

/** Provisions load balancers and writes their addresses to the Service status. */
class Balancers {
  private readonly deps: Pick<CloudContext, "client" | "cloud">;
  private readonly recorder: EventRecorder;
  /** The spec last applied to the cloud, by Service key. */
  private readonly applied = new Map<string, LoadBalancerSpec>();

  constructor(deps: Balancers["deps"], recorder: EventRecorder) {
    this.deps = deps;
    this.recorder = recorder;
  }

  forget(key: string): void {
    this.applied.delete(key);
  }

  async ensure(service: Stored<Service>, nodes: readonly Node[]): Promise<void> {
    const key = objectKey(service.metadata);
    const finalizers = service.metadata.finalizers ?? [];
    const isComplete =
      finalizers.includes(FINALIZER) && (service.status?.loadBalancer?.ingress ?? []).length > 0;

    await this.withFailureEvent(service, "ensure", async () => {
      const spec = buildBalancerSpec(service, nodes);
      const before = isComplete ? this.applied.get(key) : undefined;
      if (jsonEqual(before, spec)) return;

      const isOnlyHosts =
        before !== undefined && jsonEqual({ ...before, instances: [] }, { ...spec, instances: [] });
      if (!isOnlyHosts) {
        this.recorder.event(service, "Normal", "EnsuringLoadBalancer", "Ensuring load balancer");
      }
      // Add the finalizer first, or the load balancer could leak if the Service is deleted now.
      if (!finalizers.includes(FINALIZER)) {
        await this.setFinalizers(service, [...finalizers, FINALIZER]);
      }

      // After a failure from here on, the cloud's state is unknown.
      this.forget(key);
      const { addresses } = await this.deps.cloud.put(
        "load-balancers",
        getBalancerId(service),
        spec,
      );

      // The load balancer terminates connections and opens new ones to the node ports, so the
      // ipMode is Proxy.
      const ingress = addresses.map((ip) => ({ ip, ipMode: "Proxy" }));
      if (!jsonEqual(service.status?.loadBalancer?.ingress, ingress)) {
        await this.setIngress(service, ingress);
      }
      this.applied.set(key, spec);

      if (isOnlyHosts) {
        this.recorder.event(
          service,
          "Normal",
          "UpdatedLoadBalancer",
          "Updated load balancer with new hosts",
        );
      } else {
        this.recorder.event(service, "Normal", "EnsuredLoadBalancer", "Ensured load balancer");
      }
    });
  }

  async release(service: Stored<Service>): Promise<void> {
    this.recorder.event(service, "Normal", "DeletingLoadBalancer", "Deleting load balancer");
    await this.withFailureEvent(service, "delete", () =>
      this.deps.cloud.delete("load-balancers", getBalancerId(service)),
    );
    this.forget(objectKey(service.metadata));
    const current = service.status?.loadBalancer?.ingress
      ? await this.setIngress(service, null)
      : service;
    const finalizers = (service.metadata.finalizers ?? []).filter((one) => one !== FINALIZER);
    await tolerateNotFound(this.setFinalizers(current, finalizers));
    this.recorder.event(service, "Normal", "DeletedLoadBalancer", "Deleted load balancer");
  }

  /**
   * Runs `fn`. On failure, records a warning event and rethrows, so that the Service is requeued.
   */
  private async withFailureEvent(
    service: Service,
    verb: "ensure" | "delete",
    fn: () => Promise<void>,
  ): Promise<void> {
    try {
      await fn();
    } catch (error) {
      const message = `Error syncing load balancer: failed to ${verb} load balancer: ${(error as Error).message}`;
      this.recorder.event(service, "Warning", "SyncLoadBalancerFailed", message);
      throw error;
    }
  }

  private setFinalizers({ metadata }: Service, finalizers: string[]): Promise<Service> {
    const { name = "", namespace = "", resourceVersion } = metadata;
    const body = { metadata: { finalizers, resourceVersion } };
    return this.deps.client.patch(Services, name, { type: "merge", body }, { namespace });
  }

  private setIngress({ metadata }: Service, ingress: object[] | null): Promise<Service> {
    const { name = "", namespace = "" } = metadata;
    const body = { status: { loadBalancer: { ingress } } };
    return this.deps.client.patch(
      Services,
      name,
      { type: "merge", body },
      { namespace, subresource: "status" },
    );
  }
}
