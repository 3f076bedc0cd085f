import {
  type Endpoints,
  EndpointsResource,
  isAlreadyExists,
  isNotFound,
  Pods,
  Services,
} from "@flotilla/api";
import { errorMessage } from "@flotilla/base";
import { splitKey } from "@flotilla/client";
import { selfKey } from "@flotilla/controller";
import { type Needs, startReconciler } from "../context.ts";
import { cooldownForMs } from "../shared/cooldown.ts";
import { isManaged, planEndpoints } from "./endpoints-plan.ts";
import { FailedWrites } from "./failed-writes.ts";
import { isSelecting } from "./pod-endpoints.ts";
import { selectedPods, selectorIndex, watchServices } from "./service-triggers.ts";
import { TriggerTimeTracker, withLastChange } from "./trigger-times.ts";

/** Updates the Endpoints of each service with a selector. */
export function startEndpointsController(
  context: Needs<"client" | "informers" | "recorder", "concurrentSyncs">,
): void {
  const { client, informers } = context;
  const services = informers.informer(Services, { indexers: selectorIndex });
  const pods = informers.informer(Pods);
  const endpoints = informers.informer(EndpointsResource);
  const triggers = new TriggerTimeTracker();
  const recorder = context.recorder("endpoint-controller");
  const failures = new FailedWrites();

  async function write(key: string, next: Endpoints, existing?: Endpoints): Promise<void> {
    try {
      if (existing) {
        await client.update(EndpointsResource, next);
        failures.markOverwritten(existing);
      } else {
        await client.create(EndpointsResource, next);
      }
    } catch (error) {
      // What exists already was probably created by the previous sync.
      if (!isAlreadyExists(error) && failures.shouldReport(error, existing)) {
        const [reason, what] = existing
          ? ["FailedToUpdateEndpoint", "update endpoint"]
          : ["FailedToCreateEndpoint", "create endpoint for service"];
        const message = `Failed to ${what} ${key}: ${errorMessage(error)}`;
        recorder.event(
          { ...next, apiVersion: "v1", kind: "Endpoints" },
          "Warning",
          reason,
          message,
        );
      }
      throw error;
    }
  }

  const controller = startReconciler(context, [services, pods, endpoints], {
    name: "endpoint",
    workers: context.config.concurrentSyncs.endpoint,
    reconcile: async (key) => {
      const { name, namespace } = splitKey(key);
      const service = services.lister.get(name, namespace);
      const existing = endpoints.lister.get(name, namespace);

      if (!service) {
        triggers.forget(key);
        // Endpoints that a user has created without a service stay, unless a service of this name
        // existed and was deleted.
        if (deleted.delete(key) || (existing && isManaged(existing))) {
          await client.delete(EndpointsResource, name, { namespace }).catch(ignoreNotFound);
        }
        return;
      }
      if (!isSelecting(service)) return;

      const selected = selectedPods(service, pods);
      const next = planEndpoints(service, selected, existing);
      if (next) {
        next.metadata.annotations = withLastChange(
          next.metadata.annotations,
          triggers.since(key, service, selected),
        );
        await write(key, next, existing);
      }

      triggers.written(key, service, selected);
      return { cooldownMs: cooldownForMs(selected.length) };
    },
  });

  const deleted = new Set<string>();
  services.subscribe({
    delete: (service) => deleted.add(`${service.metadata.namespace}/${service.metadata.name}`),
  });
  watchServices(controller, services, pods);
  // Restores Endpoints that a user has deleted or changed.
  controller.watch(endpoints, selfKey, { on: ["update", "delete"] });
  // Finds Endpoints whose service was deleted while no controller was running.
  controller.watch(endpoints, (each) => (isManaged(each) ? selfKey(each) : undefined), {
    on: ["add"],
  });
}

function ignoreNotFound(error: unknown): void {
  if (!isNotFound(error)) throw error;
}
