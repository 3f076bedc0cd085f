import type { Observer } from "@flotilla/dashboard-server/core.ts";
import { extendFrame, type Frame } from "@flotilla/recording";
import type { DashboardSocket } from "./messages.ts";

/**
 * The minimum interval between frames in real time, at any simulation speed. More frames wouldn't
 * be visible.
 */
const FRAME_MS = 40;

/**
 * Streams the cluster's changes to the dashboard, with backpressure. While a frame is
 * unacknowledged, further changes are coalesced, so a slow dashboard gets fewer frames but misses
 * nothing.
 * @param pause resolves after this much real time
 */
export function streamTo(
  socket: DashboardSocket,
  observation: Pick<Observer, "subscribe">,
  pause: (ms: number) => Promise<void>,
): void {
  /** The changes that haven't been sent yet. */
  let pending: Frame | undefined;
  let isBusy = false;
  let markRead = () => {};
  const send = async () => {
    if (isBusy || !pending) return;
    isBusy = true;
    const isRead = new Promise<void>((resolve) => (markRead = resolve));
    socket.send(JSON.stringify(pending));
    pending = undefined;
    await Promise.all([pause(FRAME_MS), isRead]);
    isBusy = false;
    void send();
  };
  socket.on("read", () => markRead());
  const unsubscribe = observation.subscribe((frame) => {
    if (pending) {
      extendFrame(pending, frame);
    } else {
      pending = { ...frame, entries: { ...frame.entries }, events: [...frame.events] };
    }
    void send();
  });
  socket.on("close", unsubscribe);
}
