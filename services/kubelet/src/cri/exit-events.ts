import type { Clock, Logger } from "@flotilla/base";
import { Code, RpcError } from "@flotilla/rpc";
import { ContainerEventType } from "@flotilla/rpc/cri";
import type { Runtime } from "./runtime.ts";

/**
 * A stream that has been open for this time is reliable. Before, the runtime may still reject it.
 */
const MIN_STREAM_AGE_MS = 1_000;

type State = { kind: "open"; sinceMs: number } | { kind: "closed" } | { kind: "unsupported" };

/**
 * Receives container exit events from the runtime (CRI's GetContainerEvents, KEP-3386). The kubelet
 * causes all other events itself.
 */
export class ExitEvents {
  private readonly deps: { clock: Clock; log: Logger; runtime: Pick<Runtime, "watchContainers"> };
  private readonly signal: AbortSignal;
  private state: State = { kind: "closed" };
  private waiting = new AbortController();

  constructor(deps: ExitEvents["deps"], signal: AbortSignal) {
    this.deps = deps;
    this.signal = signal;
  }

  /**
   * Returns a signal that is aborted at the next event, or when events can be missed from now on.
   */
  next(): AbortSignal {
    this.waiting = new AbortController();
    return this.waiting.signal;
  }

  /**
   * Returns whether the stream has been open long enough to be relied on. Reopens it if it is
   * closed.
   */
  reliable(): boolean {
    if (this.state.kind === "closed") void this.open();
    return this.isEstablished();
  }

  private isEstablished(): boolean {
    return (
      this.state.kind === "open" &&
      this.deps.clock.monotonic() - this.state.sinceMs >= MIN_STREAM_AGE_MS
    );
  }

  private async open(): Promise<void> {
    this.state = { kind: "open", sinceMs: this.deps.clock.monotonic() };
    try {
      await this.deps.runtime.watchContainers((event) => {
        if (event.containerEventType === ContainerEventType.CONTAINER_STOPPED_EVENT) {
          this.waiting.abort();
        }
      }, this.signal);
    } catch (error) {
      const wasReliable = this.isEstablished();
      const unsupported = error instanceof RpcError && error.code === Code.UNIMPLEMENTED;
      this.state = { kind: unsupported ? "unsupported" : "closed" };
      if (unsupported) {
        this.deps.log.info("runtime does not support container events; relisting once a second");
      }
      if (wasReliable) this.waiting.abort();
    }
  }
}
