import type { Clock } from "@flotilla/base";
import type { Frame, LiveTable } from "@flotilla/recording";
import { isTableLocked, redact } from "./redact.ts";

/**
 * Backpressure limit. A browser with more unread data gets no frames until it has caught up, and
 * then the full table.
 */
const MAX_UNREAD_BYTES = 4 * 1024 * 1024;

/** The subset of WebSocket that the stream uses. */
export interface ViewerSocket {
  readonly bufferedAmount: number;
  send(text: string, done: (error?: Error) => void): void;
  on(event: "close", listener: () => void): void;
}

interface Viewer {
  socket: ViewerSocket;
  isBehind: boolean;
}

/** Receives frames in-process, without serialization. */
export type FrameListener = (frame: Frame) => void;

/**
 * Broadcasts frames to all connected browsers. They are redacted during a drill, which begins and
 * ends with a full frame.
 */
export class FrameStream {
  private readonly clock: Clock;
  private readonly live: LiveTable;
  private readonly viewers = new Set<Viewer>();
  private readonly listeners = new Set<FrameListener>();
  private wasLocked = false;

  constructor(clock: Clock, live: LiveTable) {
    this.clock = clock;
    this.live = live;
  }

  add(socket: ViewerSocket): void {
    const viewer: Viewer = { socket, isBehind: false };
    this.viewers.add(viewer);
    socket.on("close", () => this.viewers.delete(viewer));
    this.write(viewer, this.fullTable());
  }

  /**
   * Calls `listener` with the full table and then with each frame. Returns a function that
   * unsubscribes.
   */
  subscribe(listener: FrameListener): () => void {
    listener(this.fullFrame());
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  send(changes: Frame): void {
    const isLocked = isTableLocked(this.live.table);
    const frame =
      isLocked !== this.wasLocked ? this.fullFrame() : isLocked ? redact(changes) : changes;
    this.wasLocked = isLocked;
    for (const listener of this.listeners) listener(frame);
    if (this.viewers.size === 0) return;
    const text = JSON.stringify(frame);
    for (const viewer of this.viewers) {
      if (viewer.socket.bufferedAmount > MAX_UNREAD_BYTES) viewer.isBehind = true;
      if (!viewer.isBehind) this.write(viewer, text);
    }
  }

  private write(viewer: Viewer, text: string): void {
    viewer.socket.send(text, (error) => {
      if (error || !viewer.isBehind || viewer.socket.bufferedAmount > 0) return;
      viewer.isBehind = false;
      this.write(viewer, this.fullTable());
    });
  }

  private fullTable(): string {
    return JSON.stringify(this.fullFrame());
  }

  private fullFrame(): Frame {
    const frame = this.live.full(this.clock.now());
    return isTableLocked(this.live.table) ? redact(frame) : frame;
  }
}
