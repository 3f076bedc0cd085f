import { UsageError } from "@flotilla/control/errors.ts";
import { type CallOptions, type Channel, Code, RpcError, type UnaryMethod } from "@flotilla/rpc";
import { RuntimeServiceService as Cri } from "@flotilla/rpc/cri";
import type { NodePids } from "./node-pids.ts";

const UNRESPONSIVE_CODES: readonly Code[] = [Code.DEADLINE_EXCEEDED, Code.UNAVAILABLE];
/** The field of the response that has the list, by method. */
const LISTS = new Map<unknown, string>([
  [Cri.listContainers, "containers"],
  [Cri.listPodSandbox, "items"],
]);

type Runtime = Pick<Channel, "call">;

/** Wraps a runtime on the node, so that the pids in its verbose statuses are the agent's. */
export function withAgentPids(runtime: Runtime, pids: Pick<NodePids, "toAgent">): Runtime {
  return {
    async call(method, request, options) {
      const response = await runtime.call(method, request, options);
      const { info } = response as { info?: Record<string, string> };
      if (info?.["info"]) {
        const details: { pid?: number } = JSON.parse(info["info"]);
        info["info"] = JSON.stringify({ ...details, pid: pids.toAgent(details.pid ?? 0) });
      }
      return response;
    },
  };
}

/** Makes two runtimes look like one. Lists are combined, and an ID is looked up in both. */
export function combineRuntimes(first: Runtime, second: Runtime): Runtime {
  return {
    async call<Q, R>(method: UnaryMethod<Q, R>, request: Q, options?: CallOptions): Promise<R> {
      const ask = (runtime: Runtime) => runtime.call(method, request, options);
      const field = LISTS.get(method);
      if (field) {
        const responses = await Promise.all([ask(first), ask(second)]);
        const lists = responses.map((each) => (each as Record<string, unknown[]>)[field] ?? []);
        return { [field]: lists.flat() } as R;
      }

      // Stopping an unknown container succeeds, so the owner has to be found first.
      const { containerId, podSandboxId } = request as Record<string, string | undefined>;
      const status = containerId
        ? first.call(Cri.containerStatus, { containerId, verbose: false }, options)
        : first.call(
            Cri.podSandboxStatus,
            { podSandboxId: podSandboxId ?? "", verbose: false },
            options,
          );
      const owner = await status.then(
        () => first,
        (error) => {
          if (error instanceof RpcError && error.code === Code.NOT_FOUND) return second;
          throw error;
        },
      );
      return ask(owner);
    },
  };
}

/**
 * Wraps a node's container runtime so that timeouts and connection errors name the node, which
 * another fault may have stopped.
 */
export function nodeRuntime(node: string, channel: Runtime): Runtime {
  return {
    async call(method, request, options) {
      try {
        return await channel.call(method, request, options);
      } catch (error) {
        if (!(error instanceof RpcError && UNRESPONSIVE_CODES.includes(error.code))) throw error;
        throw new UsageError(`the container runtime of ${node} is not responding`, {
          cause: error,
        });
      }
    },
  };
}
