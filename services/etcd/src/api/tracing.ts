import type { Tracer } from "@flotilla/base";
import { CODE_NAMES, Code } from "@flotilla/rpc";
import type { UnaryHandler } from "@flotilla/rpc/transport";
import type { Replica } from "../node/replica.ts";
import type { Result } from "../node/state-machine.ts";

type Done = (result: Result | Error) => void;

/** Runs each call of a method in a span with etcd's name for it, such as "etcdserverpb.KV/Txn". */
export const tracedHandler =
  (tracer: Tracer, path: string, handler: UnaryHandler): UnaryHandler =>
  (request, call) => {
    const span = tracer.start(path.slice(1), {
      parent: call.headers["traceparent"],
      kind: "server",
      attributes: { "rpc.system": "grpc" },
    });
    call.onClose(() => {
      const { code = Code.CANCELLED } = call;
      span.setAttributes({ "rpc.grpc.status_code": code });
      span.end(code === Code.OK ? undefined : CODE_NAMES[code]);
    });
    tracer.activate(span, () => handler(request, call));
  };

/**
 * Starts the span of a proposal. It covers forwarding to the leader, replication, the fsync of a
 * quorum, and applying the entry here.
 * @returns the callback for the proposal, which ends the span and calls `done`
 */
export function traceProposal(tracer: Tracer, { node, stateMachine }: Replica, done: Done): Done {
  const parent = tracer.traceparent();
  if (parent === undefined) return done;
  const span = tracer.start("Raft commit", { parent, attributes: { "raft.role": node.role } });
  return (result) => {
    const leader = stateMachine.members.get(node.leader)?.name;
    if (result instanceof Error) {
      span.end(result.message);
    } else {
      span.setAttributes({
        "raft.leader": leader,
        "raft.term": stateMachine.appliedTerm,
        "raft.index": stateMachine.applied,
      });
      span.end();
    }
    // The callback runs in the Raft loop, where the active span belongs to whichever call has
    // scheduled the iteration.
    tracer.activate(undefined, () => done(result));
  };
}
