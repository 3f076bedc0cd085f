/** The subset of a `ws` WebSocket that `replyToPings` needs. */
export interface PingedWebSocket {
  on(event: "ping", listener: (data: Uint8Array) => void): unknown;
  pong(data: Uint8Array, mask: undefined, sent: () => void): void;
}

/**
 * Replies to pings on a WebSocket whose server has `autoPong: false`. The library would queue a
 * pong for every ping, even if the client never reads. Here at most one pong is in flight, and the
 * next one replies to the latest ping (RFC 6455, section 5.5.3).
 */
export function replyToPings(socket: PingedWebSocket): void {
  let latest: Uint8Array | undefined;
  let sending = false;
  const send = () => {
    const data = latest;
    latest = undefined;
    sending = data !== undefined;
    if (data) socket.pong(data, undefined, send);
  };
  socket.on("ping", (data) => {
    latest = data;
    if (!sending) send();
  });
}
