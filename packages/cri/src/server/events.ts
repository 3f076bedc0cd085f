import { type Clock, Mutex } from "@flotilla/base";
import { Code, type ResponseStream, RpcError } from "@flotilla/rpc";
import { type ContainerEventResponse, ContainerEventType } from "@flotilla/rpc/cri";
import type { ContainerEvent } from "../events.ts";
import { nanos } from "../time.ts";
import type { Runtime } from "./service.ts";

const TYPES = {
  created: ContainerEventType.CONTAINER_CREATED_EVENT,
  started: ContainerEventType.CONTAINER_STARTED_EVENT,
  stopped: ContainerEventType.CONTAINER_STOPPED_EVENT,
  deleted: ContainerEventType.CONTAINER_DELETED_EVENT,
};
/** If more events than this are queued for a client, its call fails and it has to relist. */
const MAX_QUEUED = 1000;

/**
 * Sends all events of containers to a client, in the order in which they happen, until the client
 * disconnects.
 */
export function streamEvents(
  runtime: Runtime,
  clock: Clock,
  replies: ResponseStream<ContainerEventResponse>,
): void {
  const sending = new Mutex();
  let closed = false;

  const fail = (error: Error) => {
    if (closed) return;
    closed = true;
    unsubscribe();
    replies.fail(new RpcError(Code.UNAVAILABLE, error.message));
  };

  const send = async (event: ContainerEvent, atMs: number) => {
    if (closed) return;
    if (replies.call.writable) {
      replies.send(await describe(runtime, event, atMs));
    } else {
      fail(new Error("the client reads the events too slowly"));
    }
  };

  const unsubscribe = runtime.watch({
    onEvent(event) {
      if (sending.pending >= MAX_QUEUED) {
        return fail(new Error("there are more events than can be sent"));
      }
      const atMs = clock.now();
      void sending.runExclusive(() => send(event, atMs).catch(fail));
    },
    lost: fail,
  });

  replies.call.onClose = () => {
    closed = true;
    unsubscribe();
  };
}

/** Adds the whole pod's status to an event, as the kubelet expects. A removed pod has none. */
async function describe(
  runtime: Runtime,
  { kind, id, sandboxId }: ContainerEvent,
  atMs: number,
): Promise<ContainerEventResponse> {
  const ignoreError = () => undefined;
  const sandbox = await runtime.sandboxStatus(sandboxId, false).catch(ignoreError);
  const listed = await runtime.listContainers({
    id: "",
    state: undefined,
    podSandboxId: sandboxId,
    labelSelector: {},
  });
  const containers = await Promise.all(
    listed.map((container) => runtime.containerStatus(container.id, false).catch(ignoreError)),
  );
  return {
    containerId: id,
    containerEventType: TYPES[kind],
    createdAt: nanos(atMs),
    podSandboxStatus: sandbox?.status,
    containersStatuses: containers
      .map((found) => found?.status)
      .filter((status) => status !== undefined),
  };
}
