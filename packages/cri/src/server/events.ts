import { type Clock, Mutex } from "@flotilla/base";
import { Code, type Replies, RpcError } from "@flotilla/rpc";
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
/** If more events than this are waiting for a client, its call fails. It then has to list the containers again. */
const WAITING_MAX = 1000;

/** Sends all events of containers to a client, in the order in which they happen, until the client disconnects. */
export function streamEvents(runtime: Runtime, clock: Clock, replies: Replies<ContainerEventResponse>): void {
  const sending = new Mutex();
  let over = false;
  const end = (error: Error) => {
    if (over) return;
    over = true;
    unsubscribe();
    replies.fail(new RpcError(Code.UNAVAILABLE, error.message));
  };
  const send = async (event: ContainerEvent, at_ms: number) => {
    if (over) return;
    if (replies.call.writable) replies.send(await describe(runtime, event, at_ms));
    else end(new Error("the client reads the events too slowly"));
  };
  const unsubscribe = runtime.watch({
    happened(event) {
      if (sending.pending >= WAITING_MAX) return end(new Error("there are more events than can be sent"));
      const at_ms = clock.now();
      void sending.runExclusive(() => send(event, at_ms).catch(end));
    },
    lost: end,
  });
  replies.call.onClose = () => {
    over = true;
    unsubscribe();
  };
}

/** Adds the state of the whole pod to an event, as kubelets expect it. After the removal of a pod there is none. */
async function describe(runtime: Runtime, { kind, id, sandboxId }: ContainerEvent, at_ms: number): Promise<ContainerEventResponse> {
  const gone = () => undefined;
  const sandbox = await runtime.sandboxStatus(sandboxId, false).catch(gone);
  const listed = await runtime.listContainers({ id: "", state: undefined, podSandboxId: sandboxId, labelSelector: {} });
  const containers = await Promise.all(listed.map((container) => runtime.containerStatus(container.id, false).catch(gone)));
  return {
    containerId: id,
    containerEventType: TYPES[kind],
    createdAt: nanos(at_ms),
    podSandboxStatus: sandbox?.status,
    containersStatuses: containers.flatMap((found) => found?.status ?? []),
  };
}
