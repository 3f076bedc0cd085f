import { connect, createServer, type Server } from "node:net";
import { pipeline } from "node:stream";
import type { Logger } from "@flotilla/base";
import type { LoopbackForward } from "@flotilla/rpc/node";

const MAX_CONNECTIONS = 128;

/**
 * Serves a Unix socket of the cluster on a port of the node's loopback address. That is how the
 * image name `localhost:5001/app` means the same registry to the node's Docker engine as to the
 * user's.
 */
export class LoopbackForwarder {
  private readonly log: Logger;
  private current: { forward: LoopbackForward; server: Server } | undefined;

  constructor(log: Logger) {
    this.log = log;
  }

  /**
   * Starts, moves or stops the listener. Open connections stay. If the port is taken, it logs that,
   * and the next call tries again.
   */
  set(forward: LoopbackForward | undefined): void {
    const before = this.current?.forward;
    if (forward?.port === before?.port && forward?.socket === before?.socket) return;

    this.current?.server.close();
    this.current = forward && { forward, server: this.listen(forward) };
  }

  private listen({ port, socket }: LoopbackForward): Server {
    const server = createServer({ allowHalfOpen: true }, (client) => {
      const upstream = connect({ path: socket, allowHalfOpen: true });
      pipeline(client, upstream, client, () => {}); // an error closes both connections
    });
    server.maxConnections = MAX_CONNECTIONS;
    server.on("error", (error) => {
      this.log.warn("could not listen on the node's loopback address", { port, error });
      if (this.current?.server === server) this.set(undefined);
    });
    return server.listen(port, "127.0.0.1");
  }
}
