import { Code, RpcError } from "../rpc-error.ts";

/** How many large messages one user may send at a time. */
export const MAX_UPLOADS = 16;
/** How many further ones may wait. Each holds at most one small flow-control window of data. */
export const MAX_WAITING_UPLOADS = 512;

interface Uploads {
  readonly running: Set<() => void>;
  readonly waiting: Set<() => void>;
}

/**
 * Limits each user to a few concurrent large messages and queues the rest. Authorization needs the
 * complete message, so without this limit a user without any permissions could exhaust the server's
 * memory.
 */
export class UploadSlots {
  private readonly byUser = new Map<string, Uploads>();

  /**
   * Calls `start` when a slot is free, which may be immediately.
   * @throws RpcError RESOURCE_EXHAUSTED if the user has too many queued uploads
   */
  acquire(user: string, start: () => void): void {
    const uploads = this.byUser.get(user) ?? { running: new Set(), waiting: new Set() };
    if (uploads.waiting.size >= MAX_WAITING_UPLOADS) {
      throw new RpcError(Code.RESOURCE_EXHAUSTED, "too many large requests at a time");
    }
    this.byUser.set(user, uploads);
    uploads.waiting.add(start);
    startNext(uploads);
  }

  /** Releases the upload that was acquired with `start`, whether it has started or not. */
  release(user: string, start: () => void): void {
    const uploads = this.byUser.get(user);
    if (!uploads) return;
    uploads.running.delete(start);
    uploads.waiting.delete(start);
    startNext(uploads);
    if (uploads.running.size === 0) this.byUser.delete(user);
  }
}

function startNext({ running, waiting }: Uploads): void {
  const [next] = waiting;
  if (!next || running.size >= MAX_UPLOADS) return;
  waiting.delete(next);
  running.add(next);
  next();
}
