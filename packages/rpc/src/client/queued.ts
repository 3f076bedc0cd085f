import type { RpcError } from "../rpc-error.ts";
import type { OpenStream } from "./stream.ts";

/** Above this many buffered messages, the stream is paused until they have been consumed. */
const MAX_BUFFERED = 64;

export interface QueueEvents<R> {
  onMessage(response: R): void;
  onClose(error: RpcError | undefined): void;
}

/**
 * Adapts a stream to an async generator. Breaking out of the loop cancels the stream.
 * @throws RpcError if the stream fails
 */
export async function* toAsyncGenerator<R>(
  start: (events: QueueEvents<R>) => Pick<OpenStream, "cancel" | "pause" | "resume">,
): AsyncGenerator<R, void> {
  let waiting: R[] = [];
  let outcome: { error: RpcError | undefined } | undefined;
  let wake = () => {};

  const stream = start({
    onMessage(response) {
      if (waiting.push(response) > MAX_BUFFERED) stream.pause();
      wake();
    },
    onClose(error) {
      outcome = { error };
      wake();
    },
  });

  try {
    for (;;) {
      const batch = waiting;
      waiting = [];
      yield* batch;
      if (waiting.length > 0) continue;
      if (outcome?.error) throw outcome.error;
      if (outcome) return;
      stream.resume();
      await new Promise<void>((resolve) => (wake = resolve));
    }
  } finally {
    stream.cancel();
  }
}
