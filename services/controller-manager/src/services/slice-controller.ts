import { EndpointSlices, isNotFound, Nodes, type Pod, Pods, Services } from "@flotilla/api";
import { hasLength } from "@flotilla/base";
import { type ApiClient, splitKey } from "@flotilla/client";
import { ControllerExpectations } from "@flotilla/controller";
import { type Needs, startReconciler } from "../context.ts";
import { cooldownForMs } from "../shared/cooldown.ts";
import { FailedWrites } from "./failed-writes.ts";
import { isSelecting } from "./pod-endpoints.ts";
import { selectedPods, selectorIndex, watchServices } from "./service-triggers.ts";
import {
  groupsOfService,
  MANAGED_BY,
  SERVICE_NAME,
  SLICE_MANAGER,
  sliceMetadata,
  strandedPods,
} from "./slice-groups.ts";
import { planSlices, type SliceWrite } from "./slice-plan.ts";
import { TriggerTimeTracker, withLastChange } from "./trigger-times.ts";

const FAILED = "FailedToUpdateEndpointSlices";
/** A deleted slice is replaced after upstream's endpointSliceChangeMinSyncDelay. */
const MIN_SYNC_DELAY_MS = 1_000;

/** Updates the EndpointSlices of each service with a selector. */
export function startEndpointSliceController(
  context: Needs<"client" | "informers" | "recorder", "concurrentSyncs">,
): void {
  const { client, clock, informers } = context;
  const services = informers.informer(Services, { indexers: selectorIndex });
  const pods = informers.informer(Pods);
  const nodes = informers.informer(Nodes);
  const slices = informers.informer(EndpointSlices, { indexers: { service: sliceOwner } });
  const expectations = new ControllerExpectations(clock);
  const triggers = new TriggerTimeTracker();
  const recorder = context.recorder("endpoint-slice-controller");
  const failures = new FailedWrites();
  const findNode = (name: string) => nodes.lister.get(name);
  /**
   * Services with a pod whose node is missing. It may only be late in the cache, or register again.
   */
  const awaitingNodes = new Set<string>();

  const controller = startReconciler(context, [services, pods, nodes, slices], {
    name: "endpoint_slice",
    workers: context.config.concurrentSyncs.endpointSlice,
    reconcile: async (key) => {
      const { name, namespace } = splitKey(key);
      const service = services.lister.get(name, namespace);
      if (!service) {
        awaitingNodes.delete(key);
        triggers.forget(key);
        expectations.forget(key);
        return; // the garbage collector deletes its slices
      }
      // If the cache does not show the last new slice yet, it would be created twice. Its add event
      // requeues the service.
      if (!isSelecting(service) || !expectations.satisfied(key)) return;

      const selected = selectedPods(service, pods);
      const changedAt = triggers.since(key, service, selected);

      const stranded = strandedPods(service, selected, findNode);
      if (stranded.length > 0) {
        awaitingNodes.add(key);
        recorder.event(service, "Warning", FAILED, strandedMessage(key, stranded));
      } else {
        awaitingNodes.delete(key);
      }

      const placed = selected.filter((pod) => !stranded.includes(pod));
      const groups = groupsOfService(service, placed, findNode);
      const existing = slices.lister
        .byIndex("service", key)
        .filter((s) => s.metadata.labels?.[MANAGED_BY] === SLICE_MANAGER);
      const writes = planSlices(groups, existing, sliceMetadata(service)).map(({ kind, slice }) => {
        const annotations = withLastChange(slice.metadata.annotations, changedAt);
        return { kind, slice: { ...slice, metadata: { ...slice.metadata, annotations } } };
      });

      await writeSlices(client, allowedFor(service, writes), key, expectations, (write, error) => {
        const cached = existing.find(({ metadata }) => metadata.name === write.slice.metadata.name);
        if (!error) {
          if (cached) failures.markOverwritten(cached);
        } else if (failures.shouldReport(error, cached)) {
          recorder.event(service, "Warning", FAILED, rejectionMessage(key, write, error));
        }
      });
      triggers.written(key, service, selected);
      return { cooldownMs: cooldownForMs(selected.length) };
    },
  });

  watchServices(controller, services, pods);
  slices.subscribe({
    add(slice) {
      for (const key of sliceOwner(slice)) expectations.creationObserved(key);
    },
  });
  controller.watch(slices, sliceOwner, { on: ["add", "update"] });
  controller.watch(slices, sliceOwner, { on: ["delete"], debounceMs: MIN_SYNC_DELAY_MS });
  // As upstream, the deletion of a node alone changes no slice. Its pods may still be serving, and
  // its kubelet may register it again.
  controller.watch(nodes, () => awaitingNodes, { on: ["add"] });
}

function strandedMessage(service: string, pods: Pod[]): string {
  const all = pods.map(
    ({ metadata, spec }) =>
      `skipping Pod ${metadata.name} for Service ${service}: Node ${spec?.nodeName ?? ""} Not Found`,
  );
  return failureMessage(service, hasLength(all, 1) ? all[0] : `[${all.join(", ")}]`);
}

function rejectionMessage(
  service: string,
  { kind, slice }: SliceWrite,
  { message }: Error,
): string {
  const what = kind === "create" ? kind : `${kind} ${slice.metadata.name}`;
  return failureMessage(
    service,
    `failed to ${what} EndpointSlice for Service ${service}: ${message}`,
  );
}

const failureMessage = (service: string, why: string): string =>
  `Error updating Endpoint Slices for Service ${service}: ${why}`;

export function sliceOwner(slice: {
  metadata: { labels?: Record<string, string>; namespace?: string };
}): string[] {
  const name = slice.metadata.labels?.[SERVICE_NAME];
  return name ? [`${slice.metadata.namespace}/${name}`] : [];
}

/**
 * Returns the writes that are allowed for this owner. An owner that is being deleted gets no new
 * slices. Its foreground deletion would have to wait for each of them.
 */
export function allowedFor(
  owner: { metadata: { deletionTimestamp?: string } } | undefined,
  writes: SliceWrite[],
): SliceWrite[] {
  return owner?.metadata.deletionTimestamp === undefined
    ? writes
    : writes.filter(({ kind }) => kind !== "create");
}

/**
 * Writes slices sequentially, until a write fails.
 * @param onDone called after each write, with its error before that is thrown
 */
export async function writeSlices(
  client: ApiClient,
  writes: SliceWrite[],
  key: string,
  expectations: ControllerExpectations,
  onDone?: (write: SliceWrite, error?: Error) => void,
): Promise<void> {
  for (const write of writes) {
    const { kind, slice } = write;
    const { name, namespace, uid } = slice.metadata;
    try {
      if (kind === "update") {
        await client.update(EndpointSlices, slice);
      } else if (kind === "delete") {
        await client.delete(EndpointSlices, name!, { namespace, preconditions: { uid } });
      } else {
        expectations.expectCreations(key, 1);
        await client.create(EndpointSlices, slice);
      }
    } catch (error) {
      if (kind === "delete" && isNotFound(error)) continue;
      if (kind === "create") expectations.creationObserved(key);
      onDone?.(write, error as Error);
      throw error;
    }
    onDone?.(write);
  }
}
