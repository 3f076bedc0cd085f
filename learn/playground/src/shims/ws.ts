// Stands for the library ws. Nobody connects to a component in a browser by a socket, so its servers never accept anything.
export class WebSocketServer {
  on(): void {}

  handleUpgrade(): never {
    throw new Error("a WebSocket is not supported in the playground");
  }
}

export function createWebSocketStream(): never {
  throw new Error("a WebSocket is not supported in the playground");
}
