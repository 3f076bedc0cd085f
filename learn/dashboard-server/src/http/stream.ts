import type { Clock } from "@flotilla/base";
import type { Frame, LiveTable } from "@flotilla/recording";

/** A browser that hasn't read this much is slow. It gets no frames until it has caught up, and then the whole table. */
const UNREAD_BYTES_MAX = 4 * 1024 * 1024;

/** What the stream needs of a WebSocket. */
export interface ViewerSocket {
  readonly bufferedAmount: number;
  send(text: string, done: (error?: Error) => void): void;
  on(event: "close", listener: () => void): void;
}

interface Viewer {
  socket: ViewerSocket;
  isBehind: boolean;
}

/** Takes frames as they are, in the same process. */
export type Follower = (frame: Frame) => void;

/** Sends each frame to all browsers that show the page. */
export class FrameStream {
  private readonly clock: Clock;
  private readonly live: LiveTable;
  private readonly viewers = new Set<Viewer>();
  private readonly followers = new Set<Follower>();

  constructor(clock: Clock, live: LiveTable) {
    this.clock = clock;
    this.live = live;
  }

  add(socket: ViewerSocket): void {
    const viewer: Viewer = { socket, isBehind: false };
    this.viewers.add(viewer);
    socket.on("close", () => this.viewers.delete(viewer));
    this.write(viewer, this.whole());
  }

  /** Calls a function with the whole table, and then with each frame. Returns a function that ends this. */
  follow(follower: Follower): () => void {
    follower(this.live.full(this.clock.now()));
    this.followers.add(follower);
    return () => void this.followers.delete(follower);
  }

  send(frame: Frame): void {
    for (const follower of this.followers) follower(frame);
    if (this.viewers.size === 0) return;
    const text = JSON.stringify(frame);
    for (const viewer of this.viewers) {
      if (viewer.socket.bufferedAmount > UNREAD_BYTES_MAX) viewer.isBehind = true;
      if (!viewer.isBehind) this.write(viewer, text);
    }
  }

  private write(viewer: Viewer, text: string): void {
    viewer.socket.send(text, (error) => {
      if (error || !viewer.isBehind || viewer.socket.bufferedAmount > 0) return;
      viewer.isBehind = false;
      this.write(viewer, this.whole());
    });
  }

  private whole(): string {
    return JSON.stringify(this.live.full(this.clock.now()));
  }
}
