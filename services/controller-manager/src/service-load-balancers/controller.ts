import { CustomResourceDefinitions, type Service, Services } from "@flotilla/api";
import { type ApiClient, objectKey, splitKey } from "@flotilla/client";
import { selfKey } from "@flotilla/controller";
import { type Needs, startReconciler } from "../context.ts";
import { tolerateNotFound } from "../shared/tolerate-errors.ts";
import { FINALIZER, getIngressAddresses, planLoadBalancer } from "./plan.ts";

/**
 * MetalLB's resource for addresses. If the cluster has it, MetalLB gives Services their addresses.
 */
const METALLB = "ipaddresspools.metallb.io";

/** Writes a Service's finalizers and load balancer status in one request. */
function writeStatus(
  client: ApiClient,
  service: Service,
  finalizers: string[],
  loadBalancer: NonNullable<Service["status"]>["loadBalancer"],
) {
  const metadata = { ...service.metadata, finalizers };
  return tolerateNotFound(
    client.updateStatus(Services, {
      ...service,
      metadata,
      status: { ...service.status, loadBalancer },
    }),
  );
}

/**
 * Gives each Service of type LoadBalancer addresses of the load balancer in front of the cluster,
 * like the service controller of a cloud provider. The load balancer itself learns of the Service
 * by the address in its status.
 */
export function startServiceLoadBalancerController(
  context: Needs<"client" | "informers" | "recorder", "loadBalancerAddresses">,
): void {
  const { client, config, informers } = context;
  const pool = config.loadBalancerAddresses;
  if (!pool) return;
  const services = informers.informer(Services);
  const definitions = informers.informer(CustomResourceDefinitions);
  const recorder = context.recorder("service-controller");
  /** Allocated addresses, by the Service's key. The cache may not show the latest ones yet. */
  const allocated = new Map<string, string[]>();

  const controller = startReconciler(context, [services, definitions], {
    name: "service-lb-controller",
    workers: 1, // two workers could give the same address to two Services
    reconcile: async (key) => {
      const { name, namespace } = splitKey(key);
      const service = services.lister.get(name, namespace);
      if (!service) return void allocated.delete(key);

      const plan = planLoadBalancer(service, {
        pool,
        taken: takenByOthers(key),
        hasOtherProvider: definitions.lister.get(METALLB) !== undefined,
      });

      if (plan.kind === "refuse") {
        const message = `Error syncing load balancer: failed to ensure load balancer: ${plan.why}`;
        recorder.event(service, "Warning", "SyncLoadBalancerFailed", message);
      } else if (plan.kind === "ensure") {
        recorder.event(service, "Normal", "EnsuringLoadBalancer", "Ensuring load balancer");
        allocated.set(key, plan.addresses);
        const finalizers = [...new Set([...(service.metadata.finalizers ?? []), FINALIZER])];

        // The load balancer terminates connections and opens new ones to the node ports, which is
        // ipMode Proxy.
        await writeStatus(client, service, finalizers, {
          ingress: plan.addresses.map((ip) => ({ ip, ipMode: "Proxy" })),
        });
        recorder.event(service, "Normal", "EnsuredLoadBalancer", "Ensured load balancer");
      } else if (plan.kind === "release") {
        recorder.event(service, "Normal", "DeletingLoadBalancer", "Deleting load balancer");
        const finalizers = (service.metadata.finalizers ?? []).filter((one) => one !== FINALIZER);
        await writeStatus(client, service, finalizers, {});
        allocated.delete(key);
        recorder.event(service, "Normal", "DeletedLoadBalancer", "Deleted load balancer");
      }
    },
  });

  const takenByOthers = (key: string): Set<string> => {
    const published = services.lister
      .list()
      .map((service) => [objectKey(service.metadata), getIngressAddresses(service)] as const);
    return new Set(
      [...published, ...allocated]
        .filter(([owner]) => owner !== key)
        .flatMap(([, addresses]) => addresses),
    );
  };
  const enqueueAll = () => {
    for (const service of services.lister.list()) controller.queue.add(objectKey(service.metadata));
  };
  controller.watch(services, selfKey);
  // Another Service may be waiting for an address that becomes free.
  services.subscribe({
    update: (service, old) =>
      getIngressAddresses(old).length > 0 &&
      getIngressAddresses(service).join() !== getIngressAddresses(old).join() &&
      enqueueAll(),
    delete: ({ spec }) => spec?.type === "LoadBalancer" && enqueueAll(),
  });
  definitions.subscribe({
    add: ({ metadata }) => metadata.name === METALLB && enqueueAll(),
    delete: ({ metadata }) => metadata.name === METALLB && enqueueAll(),
  });
}
