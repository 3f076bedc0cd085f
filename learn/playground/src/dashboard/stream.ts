import type { Observer } from "@flotilla/dashboard-server/core.ts";
import { extendFrame, type Frame } from "@flotilla/recording";
import type { PageSocket } from "./messages.ts";

/** The page gets frames at most this often, however fast the cluster's time passes. Nobody could see more of them. */
const FRAME_MS = 40;

/**
 * Sends the changes of a cluster to the page, and waits until the page has read them. Meanwhile further changes are put together, so that
 * a slow page gets fewer frames, but all that has happened.
 * @param pause resolves after this much real time
 */
export function streamTo(socket: PageSocket, observation: Pick<Observer, "subscribe">, pause: (ms: number) => Promise<void>): void {
  /** What the page doesn't know yet. */
  let news: Frame | undefined;
  let isBusy = false;
  let markRead = () => {};
  const send = async () => {
    if (isBusy || !news) return;
    isBusy = true;
    const isRead = new Promise<void>((resolve) => (markRead = resolve));
    socket.send(JSON.stringify(news));
    news = undefined;
    await Promise.all([pause(FRAME_MS), isRead]);
    isBusy = false;
    void send();
  };
  socket.on("read", () => markRead());
  const leave = observation.subscribe((frame) => {
    if (news) extendFrame(news, frame);
    else news = { ...frame, entries: { ...frame.entries }, events: [...frame.events] };
    void send();
  });
  socket.on("close", leave);
}
