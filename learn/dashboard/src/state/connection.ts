// Connections to flotillad. They reconnect automatically, since flotillad may restart.
import type { Frame } from "@flotilla/recording";
import type { DashboardDeps } from "./deps.ts";

export type Connection = "connecting" | "open" | "lost";

/** A connection that carries text in both directions. */
export interface ReconnectingSocket {
  /** Sends a message, or drops it while disconnected. */
  send(text: string): void;
  close(): void;
}

const RETRY = { firstMs: 250, lastMs: 4000 };

/** Keeps a WebSocket open, reconnecting with exponential backoff. */
export function keepConnected(
  deps: DashboardDeps,
  path: string,
  onText: (text: string) => void,
  onState: (state: Connection) => void,
  retry = RETRY,
): ReconnectingSocket {
  let waitMs = retry.firstMs;
  let socket: WebSocket;
  let cancel = () => {};

  const connect = () => {
    socket = deps.socket(path);
    socket.onmessage = ({ data }) => {
      waitMs = retry.firstMs;
      onState("open");
      onText(data);
    };
    socket.onclose = () => {
      onState("lost");
      cancel = deps.after(waitMs, connect);
      waitMs = Math.min(waitMs * 2, retry.lastMs);
    };
  };

  connect();
  return {
    send: (text) => socket.readyState === WebSocket.OPEN && socket.send(text),
    close() {
      cancel();
      socket.onclose = null;
      socket.onmessage = null;
      socket.close();
    },
  };
}

/** Follows the stream of frames. */
export const followStream = (
  deps: DashboardDeps,
  onFrame: (frame: Frame) => void,
  onState: (state: Connection) => void,
): ReconnectingSocket =>
  keepConnected(deps, "stream", (text) => onFrame(JSON.parse(text) as Frame), onState);
