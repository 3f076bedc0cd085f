/** The part of a WebSocket of the `ws` library that `answerPings` needs. */
export interface PingedWebSocket {
  on(event: "ping", listener: (data: Uint8Array) => void): unknown;
  pong(data: Uint8Array, mask: undefined, sent: () => void): void;
}

/**
 * Answers the pings of a WebSocket whose server has `autoPong: false`. The library would queue a pong for every ping, even if the client
 * reads none. Here only one pong is unsent at a time, and then the latest ping is answered (RFC 6455, section 5.5.3).
 */
export function answerPings(socket: PingedWebSocket): void {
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
