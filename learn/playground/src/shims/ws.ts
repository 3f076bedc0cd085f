// A shim for the ws library. Components in a browser get no socket connections, so its servers
// never accept any.
export class WebSocketServer {
  on(): void {}

  handleUpgrade(): never {
    throw new Error("a WebSocket is not supported in the playground");
  }
}

export function createWebSocketStream(): never {
  throw new Error("a WebSocket is not supported in the playground");
}
