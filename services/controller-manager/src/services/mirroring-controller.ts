import {
  type EndpointSlice,
  EndpointSlices,
  type Endpoints,
  EndpointsResource,
  LAST_CHANGE_TRIGGER_TIME,
  type Service,
  Services,
} from "@flotilla/api";
import { splitKey } from "@flotilla/client";
import { ControllerExpectations, controllerRef, selfKey } from "@flotilla/controller";
import { type Needs, startReconciler } from "../context.ts";
import { limitSubsets, MIRRORED_PER_SUBSET } from "./mirroring-limit.ts";
import { allowedFor, sliceOwner, writeSlices } from "./slice-controller.ts";
import { groupsOfEndpoints, MANAGED_BY, MIRROR_MANAGER, SERVICE_NAME } from "./slice-groups.ts";
import { planSlices } from "./slice-plan.ts";

const SKIP_MIRROR = "endpointslice.kubernetes.io/skip-mirror";
const LEADER = "control-plane.alpha.kubernetes.io/leader";
const LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";

/**
 * Copies the Endpoints that users write for services without a selector into EndpointSlices,
 * because kube-proxy only reads those.
 */
export function startMirroringController(
  context: Needs<"client" | "informers" | "recorder">,
): void {
  const { client, clock, informers } = context;
  const services = informers.informer(Services);
  const endpoints = informers.informer(EndpointsResource);
  const slices = informers.informer(EndpointSlices, { indexers: { service: sliceOwner } });
  const expectations = new ControllerExpectations(clock);
  const recorder = context.recorder("endpoint-slice-mirroring-controller");
  const groupsWithinLimit = (object: Endpoints) => {
    const { subsets, skipped } = limitSubsets(object.subsets ?? []);
    if (skipped > 0) {
      recorder.event(object, "Warning", "TooManyAddressesToMirror", skippedMessage(skipped));
    }
    return groupsOfEndpoints({ ...object, subsets });
  };

  const controller = startReconciler(context, [services, endpoints, slices], {
    name: "endpoint_slice_mirroring",
    reconcile: async (key) => {
      if (!expectations.satisfied(key)) return;

      const { name, namespace } = splitKey(key);
      const object = endpoints.lister.get(name, namespace);
      const mirrored = object && isMirrored(object, services.lister.get(name, namespace));
      const existing = slices.lister
        .byIndex("service", key)
        .filter((s) => s.metadata.labels?.[MANAGED_BY] === MIRROR_MANAGER);

      const groups = mirrored ? groupsWithinLimit(object) : [];
      const labels = {
        ...object?.metadata.labels,
        [SERVICE_NAME]: name,
        [MANAGED_BY]: MIRROR_MANAGER,
      };
      const ownerReferences = object ? [controllerRef(EndpointsResource, object)] : [];
      const {
        [LAST_CHANGE_TRIGGER_TIME]: _changed,
        [LAST_APPLIED]: _applied,
        ...annotations
      } = object?.metadata.annotations ?? {};

      const writes = planSlices(groups, existing, {
        generateName: `${name}-`,
        namespace,
        labels,
        annotations,
        ownerReferences,
      });
      await writeSlices(client, allowedFor(object, writes), key, expectations);
    },
  });

  const mirrored = (slice: EndpointSlice) =>
    slice.metadata.labels?.[MANAGED_BY] === MIRROR_MANAGER ? sliceOwner(slice) : [];
  slices.subscribe({
    add(slice) {
      for (const key of mirrored(slice)) expectations.creationObserved(key);
    },
  });
  controller.watch(services, selfKey);
  controller.watch(endpoints, selfKey);
  controller.watch(slices, mirrored);
}

const skippedMessage = (skipped: number): string =>
  `A max of ${MIRRORED_PER_SUBSET} addresses can be mirrored to EndpointSlices per Endpoints subset. ${skipped} addresses were skipped`;

function isMirrored(endpoints: Endpoints, service: Service | undefined): boolean {
  if (!service || Object.keys(service.spec?.selector ?? {}).length > 0) return false;
  return (
    endpoints.metadata.labels?.[SKIP_MIRROR] !== "true" &&
    endpoints.metadata.annotations?.[LEADER] === undefined
  );
}
