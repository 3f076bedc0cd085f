import type { Clock, Timer, Tracer } from "@flotilla/base";
import type { Headers } from "@flotilla/rpc/transport";
import {
  Router,
  type StreamCall,
  type StreamCallHandler,
  type UnaryHandler,
} from "@flotilla/rpc/transport";
import { toRangeCommand } from "../codec/kv-requests.ts";
import { rpcError } from "../errors.ts";
import type { Replica } from "../node/replica.ts";
import { tracedHandler } from "./tracing.ts";

/** Streams that require a leader are closed after this many consecutive checks without one. */
const MAX_NO_LEADER_CHECKS = 3;

const RANGE = "/etcdserverpb.KV/Range";
const STATUS = "/etcdserverpb.Maintenance/Status";
const SNAPSHOT = "/etcdserverpb.Maintenance/Snapshot";
const HEALTH = "/grpc.health.v1.Health/";

/**
 * Returns whether the client wants an error if the member has no leader (WithRequireLeader of
 * etcd's client).
 */
const needsLeader = (headers: Headers) => headers["hasleader"] === "true";

/**
 * The client API's router, with the checks that apply to all methods. A learner rejects calls that
 * could silently return stale data, and calls that require a leader fail when there is none.
 */
export class ClientRouter extends Router {
  private readonly replica: Replica;
  private readonly requiringLeader = new Set<StreamCall>();
  private readonly timer: Timer;
  private readonly tracer: Tracer | undefined;

  constructor(
    maxMessageBytes: number,
    replica: Replica,
    clock: Clock,
    electionMs: number,
    tracer?: Tracer,
  ) {
    super(maxMessageBytes);
    this.replica = replica;
    this.tracer = tracer;
    let missed = 0;
    this.timer = clock.setInterval(() => {
      missed = replica.node.leader === 0 ? missed + 1 : 0;
      if (missed < MAX_NO_LEADER_CHECKS) return;
      for (const call of this.requiringLeader) call.fail(rpcError("noLeader"));
      this.requiringLeader.clear();
    }, electionMs);
  }

  override unary(path: string, handler: UnaryHandler): void {
    const checked: UnaryHandler = (request, call) => {
      if (this.isLearner && !isForLearners(path, request)) throw rpcError("notLearnerCapable");
      this.checkLeader(call.headers);
      handler(request, call);
    };
    super.unary(path, this.tracer ? tracedHandler(this.tracer, path, checked) : checked);
  }

  override streaming(
    path: string,
    handler: StreamCallHandler,
    type?: "bidi_stream" | "server_stream",
  ): void {
    super.streaming(
      path,
      (call) => {
        if (this.isLearner && path !== SNAPSHOT) throw rpcError("notLearnerCapable");
        this.checkLeader(call.headers);
        handler(call);
        if (needsLeader(call.headers)) this.track(call);
      },
      type,
    );
  }

  stop(): void {
    this.timer.cancel();
  }

  private track(call: StreamCall): void {
    this.requiringLeader.add(call);
    const { onClose } = call;
    call.onClose = () => {
      this.requiringLeader.delete(call);
      onClose();
    };
  }

  private checkLeader(headers: Headers): void {
    if (needsLeader(headers) && this.replica.node.leader === 0) throw rpcError("noLeader");
  }

  private get isLearner(): boolean {
    const { stateMachine, node } = this.replica;
    return stateMachine.members.get(node.status().id)?.isLearner === true;
  }
}

/**
 * Returns whether a learner may serve this call: its own status, health checks and serializable
 * reads.
 */
function isForLearners(path: string, request: Buffer): boolean {
  if (path === RANGE) return toRangeCommand(request).serializable;
  return path === STATUS || path.startsWith(HEALTH);
}
