import { InvariantError } from "@flotilla/base";
import {
  type Channel,
  Code,
  RpcError,
  type ServerStreamMethod,
  STACK_METADATA_KEY,
  type UnaryMethod,
} from "@flotilla/rpc";
import { ControlService, type Progress } from "@flotilla/rpc/control";
import type { Display } from "./display.ts";

/** An error that flotillad returned. `usage` is true if the request was invalid. */
export class ControlError extends Error {
  override name = "ControlError";
  readonly usage: boolean;

  constructor(message: string, { usage = false } = {}) {
    super(message);
    this.usage = usage;
  }
}

/**
 * Thrown when flotillad has shown what a file would take from the host, and needs the user's
 * consent.
 */
export class ConsentError extends ControlError {
  override name = "ConsentError";
}

/** The calls that fail with ABORTED if they can't save what they would erase. */
const ERASING: readonly unknown[] = [
  ControlService.up,
  ControlService.clone,
  ControlService.upgrade,
  ControlService.restoreSnapshot,
];

function toControlError(error: unknown, method?: unknown): Error {
  if (!(error instanceof RpcError)) return error as Error;
  const { code, message, metadata } = error;
  const stack = metadata[STACK_METADATA_KEY];
  if (stack !== undefined) return new InvariantError(`in flotillad: ${decodeURI(stack)}`);
  if (code === Code.UNAVAILABLE) {
    return new ControlError("flotillad exited unexpectedly; see its log, or run the command again");
  }
  if (code === Code.ABORTED && ERASING.includes(method)) {
    return new ControlError(`${message}. Nothing was erased. To erase it anyway, add --discard`);
  }
  if (code === Code.PERMISSION_DENIED) return new ConsentError(message, { usage: true });
  if (code === Code.UNIMPLEMENTED) {
    return new ControlError("this command is not supported on multi-host clusters yet", {
      usage: true,
    });
  }
  return new ControlError(message, { usage: code === Code.INVALID_ARGUMENT });
}

/** The connection to a cluster's flotillad. */
export class Control {
  private readonly channel: Channel;

  constructor(channel: Channel) {
    this.channel = channel;
  }

  /**
   * Calls a unary method of flotillad.
   * @throws ControlError
   */
  call<Q, R>(method: UnaryMethod<Q, R>, request: Q): Promise<R> {
    return this.channel.call(method, request).catch((error) => {
      throw toControlError(error);
    });
  }

  /**
   * Calls a streaming method of flotillad, and yields its replies.
   * @throws ControlError
   */
  async *replies<Q, R>(method: ServerStreamMethod<Q, R>, request: Q): AsyncGenerator<R, void> {
    try {
      yield* this.channel.replies(method, request);
    } catch (error) {
      throw toControlError(error, method);
    }
  }

  /** Makes a streaming call and displays its progress. */
  async callWithProgress<Q>(
    method: ServerStreamMethod<Q, Progress>,
    request: Q,
    display: Display,
  ): Promise<void> {
    try {
      for await (const event of this.replies(method, request)) display.show(event);
    } finally {
      display.close();
    }
  }

  close(): void {
    this.channel.close();
  }
}
