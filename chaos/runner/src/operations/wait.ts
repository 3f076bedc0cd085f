import { isApiError } from "@flotilla/api";
import { type Clock, errorMessage, isProgrammingError, waitFor } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import type { Problem } from "../measure/verdict.ts";

const POLL_INTERVAL_MS = 250;

export interface OperationDeps {
  clock: Clock;
  api: ApiClient;
  /** How long each wait may take. */
  timeoutMs: number;
  /** When this signal aborts, the operation stops waiting, and undoes its temporary changes. */
  signal: AbortSignal;
}

/**
 * Performs a rollout of `manifests` in place of the runner, which then reads no files.
 * @throws BlockedError
 */
export type ApplyManifests = (deps: OperationDeps) => Promise<void>;

/** Thrown when an operation can't complete because of the application. */
export class BlockedError extends Error {
  override name = "BlockedError";
  readonly blocked: NonNullable<Problem["blocked"]>;

  constructor(message: string, blocked: BlockedError["blocked"] = {}, options?: ErrorOptions) {
    super(message, options);
    this.blocked = blocked;
  }
}

/**
 * Polls until nothing is pending, or `signal` aborts. Another fault may hit the API meanwhile, so a
 * request that fails is repeated.
 * @param findPending says what is still missing
 * @throws BlockedError after `timeoutMs`
 */
export async function waitUntilDone(
  { clock, timeoutMs, signal }: OperationDeps,
  findPending: () => Promise<string | undefined>,
): Promise<void> {
  let pending: string | undefined;
  const polling = { timeoutMs, intervalMs: POLL_INTERVAL_MS, signal };
  const isDone = await waitFor(clock, polling, async () => {
    pending = await findPending().catch((error) => {
      if (error instanceof BlockedError || isProgrammingError(error)) throw error;
      if (isApiError(error, "NotFound")) throw error;
      return errorMessage(error);
    });
    return pending === undefined;
  });
  if (!isDone && !signal.aborted) throw new BlockedError(`after ${timeoutMs / 1000} s, ${pending}`);
}
