import { rmSync } from "node:fs";
import { isIP, type Server } from "node:net";
import { join } from "node:path";
import { listenUnix } from "@flotilla/process/unix-socket.ts";
import { UsageError } from "./errors.ts";

interface TunnelSocket {
  server: Server;
  path: string;
  listening: Promise<void>;
}

/** Unix sockets on the host that forward to addresses in the cluster network, one per address. */
export class TunnelSockets {
  private readonly dir: string;
  private readonly serverTo: (address: string) => Server;
  private readonly sockets = new Map<string, TunnelSocket>();

  /** @param serverTo creates a server that forwards its connections to an address */
  constructor(dir: string, serverTo: (address: string) => Server) {
    this.dir = dir;
    this.serverTo = serverTo;
  }

  /**
   * Returns the socket's path.
   * @param address such as "172.30.0.11:2379"
   * @throws UsageError if the address is invalid
   */
  async open(address: string): Promise<string> {
    const [, host = "", port = ""] = /^\[?(.+?)\]?:(\d+)$/.exec(address) ?? [];
    if (!isIP(host) || Number(port) < 1 || Number(port) > 65535) {
      throw new UsageError(
        `"${address}" is not an address in the cluster; write it as 172.30.0.11:2379`,
      );
    }
    const socket = this.sockets.get(address) ?? this.listen(address);
    await socket.listening;
    return socket.path;
  }

  close(): void {
    for (const { server, path } of this.sockets.values()) {
      server.close();
      rmSync(path, { force: true });
    }
    this.sockets.clear();
  }

  private listen(address: string): TunnelSocket {
    const path = join(this.dir, `to-${address.replaceAll(":", "-")}.sock`);
    const server = this.serverTo(address);
    const socket = { server, path, listening: listenUnix(server, path) };
    this.sockets.set(address, socket);
    socket.listening.catch(() => this.sockets.delete(address)); // `open` rejects with the error
    return socket;
  }
}
