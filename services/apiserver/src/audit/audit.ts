import { apiError, type Definitions, isApiError } from "@flotilla/api";
import type { Clock } from "@flotilla/base";
import type { Call } from "../request/call.ts";
import type { Reply } from "../request/reply.ts";
import type { AuditBackend } from "./backend.ts";
import { captureBody, decodeRequestBody } from "./body.ts";
import { type AuditContext, buildEvent, type Outcome } from "./event.ts";
import type { AuditMetrics } from "./metrics.ts";
import type { AuditPolicy, Stage } from "./policy.ts";

export interface AuditDeps {
  clock: Clock;
  metrics: AuditMetrics;
  /** The resource definitions, which are needed to decode bodies in Protobuf. */
  definitions: Pick<Definitions, "find">;
}

/**
 * Emits the audit events that the policy requires, at the stages RequestReceived, ResponseStarted
 * and ResponseComplete.
 */
export class Audit {
  private readonly deps: AuditDeps;
  private readonly policy: AuditPolicy;
  private readonly backends: readonly AuditBackend[];

  constructor(deps: AuditDeps, policy: AuditPolicy, backends: readonly AuditBackend[]) {
    this.deps = deps;
    this.policy = policy;
    this.backends = backends;
  }

  /**
   * Runs a request, and records its events.
   * @throws ApiError InternalError if the first event is lost and a backend is strict. Then the
   *   request doesn't run.
   */
  async run(call: Call, next: (call: Call) => Promise<Reply>): Promise<Reply> {
    const context = this.begin(call);
    if (!context) return next(call);
    if (!(await this.emit(context, "RequestReceived"))) {
      this.deps.metrics.rejected();
      throw apiError("InternalError", "Internal error occurred: failed to store audit event");
    }
    let reply: Reply;
    try {
      reply = await next(call);
    } catch (error) {
      await this.failed(context, error);
      throw error;
    }
    await this.recordResponse(context, reply);
    return reply;
  }

  /**
   * Records a request whose caller couldn't be authenticated. Such a request never gets to `run`.
   */
  async recordAuthenticationFailure(call: Call, error: unknown): Promise<void> {
    const context = this.begin(call);
    if (context) await this.failed(context, error);
  }

  async close(): Promise<void> {
    await Promise.all(this.backends.map((backend) => backend.close()));
  }

  private begin(call: Call): AuditContext | undefined {
    const decision = this.policy.decide(call.user, call.info);
    this.deps.metrics.decided(decision.level);
    if (decision.level === "None") return undefined;
    const body = decision.level === "Metadata" ? () => undefined : captureBody(call);
    return { call, originalUser: call.user, decision, receivedMs: call.nowMs, body };
  }

  private async failed(context: AuditContext, error: unknown): Promise<void> {
    const status = isApiError(error) ? error.status : undefined;
    await this.emit(context, "ResponseComplete", {
      code: status?.code ?? 500,
      ...(status ? { status } : {}),
      annotations: context.call.annotations,
    });
  }

  private async recordResponse(context: AuditContext, reply: Reply): Promise<void> {
    const outcome: Outcome = {
      code: "code" in reply ? reply.code : 200,
      reply,
      annotations: context.call.annotations,
    };
    if (["watch", "stream", "proxy", "upgrade"].includes(reply.type)) {
      if (reply.type === "upgrade") outcome.code = 101;
      await this.emit(context, "ResponseStarted", outcome);
      const { signal } = context.call;
      const complete = () => void this.emit(context, "ResponseComplete", outcome);
      // The client may have disconnected while the event was being written.
      if (signal.aborted) {
        complete();
      } else {
        signal.addEventListener("abort", complete, { once: true });
      }
      return;
    }
    await this.emit(context, "ResponseComplete", outcome);
  }

  /**
   * Records the event of one stage. Resolves to false if the event is lost and a backend is strict,
   * so that the request must not run.
   */
  private async emit(context: AuditContext, stage: Stage, outcome?: Outcome): Promise<boolean> {
    const { decision, call, body } = context;
    if (decision.omitStages.has(stage)) return true;
    if (outcome && decision.level !== "Metadata") {
      outcome.body ??= decodeRequestBody(this.deps.definitions, call, body());
    }
    const event = buildEvent(context, stage, this.deps.clock.now(), outcome);
    this.deps.metrics.sent();
    const kept = await Promise.all(this.backends.map((backend) => backend.record(event)));
    return !kept.includes(false);
  }
}
