import type { Definitions, WriteContext } from "@flotilla/api";
import {
  type Clock,
  type Logger,
  type Random,
  randomName,
  type Tracer,
  uuid,
} from "@flotilla/base";
import type { ReconcilerMetrics } from "@flotilla/controller";
import type { Admission } from "../admission/admission.ts";
import type { Authorizer } from "../authz/authorizer.ts";
import type { ServiceResolver } from "../network/service-resolver.ts";
import type { Call } from "../request/call.ts";
import type { EtcdStore } from "../storage/etcd-store.ts";
import type { StoreHooks } from "../storage/hooks.ts";
import type { ValidationThread } from "./validation/thread.ts";

/** The dependencies that every registry operation needs. */
export interface ServerContext {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  /** Records spans. Undefined if tracing is off. */
  readonly tracer?: Tracer | undefined;
  readonly definitions: Definitions;
  readonly store: EtcdStore;
  readonly admission: Admission;
  /**
   * Checks permissions that a request needs beyond the one for its verb, such as whether an update
   * may create the object.
   */
  readonly authorizer: Pick<Authorizer, "authorize">;
  readonly hooks: StoreHooks;
  /**
   * The thread for expensive validations. Without it, as in a simulation, expensive validations
   * block other requests.
   */
  readonly validationThread?: Pick<ValidationThread, "validate"> | undefined;
  /** Finds webhooks and extension API servers. */
  readonly resolveService: ServiceResolver;
  /** Aborts when the client disconnects, if this is the context of a client's write. */
  readonly signal?: AbortSignal;
  /** Metrics for the work queues of the server's controllers. */
  readonly metrics?: ReconcilerMetrics;
  /**
   * The value of --min-request-timeout. A watch without timeoutSeconds times out after a random
   * time between this and twice this, so that clients don't all reconnect at once.
   */
  readonly minRequestTimeoutSeconds: number;
}

declare const cachesAreFilled: unique symbol;

/**
 * A context with synced caches. The server's controllers require this type, because with empty
 * caches they would create or delete the wrong objects. Only `fillCaches` returns it.
 */
export type SyncedServerContext = ServerContext & { readonly [cachesAreFilled]: true };

/** Lists all objects from etcd into the caches. Waits indefinitely if etcd is unavailable. */
export async function fillCaches(ctx: ServerContext): Promise<SyncedServerContext> {
  await ctx.store.start();
  return ctx as SyncedServerContext;
}

export function writeContext(
  ctx: ServerContext,
  namespace: string,
  { user, info, warnings }: Pick<Call, "user"> & Partial<Pick<Call, "info" | "warnings">>,
): WriteContext {
  return {
    nowMs: ctx.clock.now(),
    newUid: () => uuid(ctx.random),
    randomSuffix: (length) => randomName(ctx.random, length),
    namespace,
    ...(info ? { verb: info.verb } : {}),
    ...(warnings ? { warn: (text: string) => void warnings.push(text) } : {}),
    user: {
      username: user.name,
      ...(user.uid ? { uid: user.uid } : {}),
      groups: [...user.groups],
      ...(user.extra ? { extra: user.extra as Record<string, string[]> } : {}),
    },
  };
}
