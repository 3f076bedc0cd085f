import { UsageError } from "@flotilla/control/errors.ts";
import { type Channel, Code, RpcError } from "@flotilla/rpc";

const UNRESPONSIVE_CODES: readonly Code[] = [Code.DEADLINE_EXCEEDED, Code.UNAVAILABLE];

/**
 * Wraps a node's container runtime so that timeouts and connection errors name the node, which
 * another fault may have stopped.
 */
export function nodeRuntime(node: string, channel: Pick<Channel, "call">): Pick<Channel, "call"> {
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
