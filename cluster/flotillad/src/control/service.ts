import { once } from "node:events";
import { controlHandlers, Steps, streamHandler, unaryHandler } from "@flotilla/control";
import { UsageError } from "@flotilla/control/errors.ts";
import type { Handlers } from "@flotilla/rpc";
import type { ControlService } from "@flotilla/rpc/control";
import { NodeAgentService } from "@flotilla/rpc/node";
import { cloudAccess } from "../cluster/index.ts";
import type { Daemon } from "../daemon/index.ts";
import type { Dashboard } from "../dashboard/index.ts";
import { controlBackend } from "./backend.ts";
import { imageHandlers } from "./image-handlers.ts";
import { snapshotHandlers } from "./snapshot-handlers.ts";
import { cloudInstances } from "./status.ts";

/** Lets the agent report a command's timeout itself. */
const EXEC_MARGIN_MS = 250;

/**
 * Implements flotilla.control.v1: the handlers that all kinds of clusters share, and the RPCs that
 * only flotillad has.
 */
export const flotilladHandlers = (
  daemon: Daemon,
  dashboard: Dashboard,
): Handlers<typeof ControlService> => ({
  ...controlHandlers(controlBackend(daemon, dashboard)),
  ...imageHandlers(daemon),
  ...snapshotHandlers(daemon),
  ...cloudHandlers(daemon),
  upgrade: streamHandler((request, send, canceled) =>
    daemon.upgrade(request, { steps: new Steps(daemon.deps.clock, send), canceled }),
  ),
  holdNftables: streamHandler(async (_request, send, closed) => {
    send({ id: await daemon.nftablesHolds.acquire(closed) });
    if (!closed.aborted) await once(closed, "abort");
  }),
  releaseNftables: unaryHandler(async ({ id }) => {
    await daemon.nftablesHolds.release(id);
    return {};
  }),
  listBlockedEgress: unaryHandler(
    async () =>
      (await daemon.cluster().isolator?.listBlocked()) ?? { destinations: [], truncated: false },
  ),
  installChaos: unaryHandler(() => {
    if (daemon.cluster().spec.isolation) {
      throw new UsageError(
        "the chaos controller runs on the host, so an isolated cluster can't have it",
      );
    }
    daemon.installChaos();
    return {};
  }),
  listening: unaryHandler(async ({ pods }) => {
    const cluster = daemon.cluster();
    const byNode = [...Map.groupBy(pods, ({ node }) => node)];
    // The ports are only a hint for `flotilla why`, so nodes that don't respond are omitted.
    const replies = await Promise.allSettled(
      byNode.map(([name, pods]) => cluster.node(name)?.call(NodeAgentService.listening, { pods })),
    );
    return {
      pods: replies.flatMap((reply) => (reply.status === "fulfilled" && reply.value?.pods) || []),
    };
  }),
  execInPod: unaryHandler((request) => {
    const node = daemon.cluster().requireNode(request.pod?.node ?? "");
    return node.call(NodeAgentService.execInPod, request, request.timeoutMs + EXEC_MARGIN_MS);
  }),
});

/** Returns the RPCs of the simulated cloud provider, whose instances are nodes. */
function cloudHandlers(daemon: Daemon): Handlers<typeof ControlService> {
  return {
    cloudAccess: unaryHandler(() => cloudAccess(daemon.cluster())),
    listNodes: unaryHandler(async () => ({ nodes: cloudInstances(daemon.cluster()) })),
    addNode: unaryHandler(async ({ name, capacity }) => {
      await daemon.addNode(name, capacity);
      return {};
    }),
    removeNode: unaryHandler(async ({ name }) => {
      await daemon.removeNode(name);
      return {};
    }),
  };
}
