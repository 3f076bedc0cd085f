import { rmSync } from "node:fs";
import https from "node:https";
import type { Server } from "node:net";
import { join } from "node:path";
import type { ClientConfig } from "@flotilla/client";
import type { Layout, NodeSpec } from "@flotilla/cluster-spec";
import { forwardServer } from "@flotilla/forwarding/tunnel.ts";
import { listenUnix } from "@flotilla/process/unix-socket.ts";

const API_PORT = 6443;
const TIMEOUT_MS = 1000;
const MAX_RESPONSE_BYTES = 8 * 1024 * 1024;

/** Sends GET requests to one API server through the relay, over a keep-alive connection. */
export class ApiServerReader {
  private readonly server: Server;
  private readonly socket: string;
  private readonly agent: https.Agent;
  private readonly listening: Promise<void>;

  constructor(layout: Layout, { name, address }: NodeSpec, { tls }: ClientConfig) {
    this.socket = join(layout.run, `api-${name}.sock`);
    this.server = forwardServer(layout.forwardSocket, () => `${address}:${API_PORT}`);
    this.listening = listenUnix(this.server, this.socket);
    this.listening.catch(() => {}); // `read` rejects with the error
    this.agent = new https.Agent({
      keepAlive: true,
      maxSockets: 1,
      ca: tls.ca,
      cert: tls.cert,
      key: tls.key,
      servername: name,
    });
  }

  /**
   * Returns the body of the API server's response for a path.
   * @throws Error unless the server responds with 200 within a second
   */
  async read(path: string): Promise<string> {
    await this.listening;
    return new Promise((resolve, reject) => {
      const request = https.get(
        { socketPath: this.socket, agent: this.agent, path, timeout: TIMEOUT_MS },
        (response) => {
          let text = "";
          response.setEncoding("utf8").on("data", (chunk: string) => {
            text += chunk;
            if (text.length > MAX_RESPONSE_BYTES) {
              request.destroy(new Error(`${path}: response too large`));
            }
          });
          response.on("end", () =>
            response.statusCode === 200
              ? resolve(text)
              : reject(new Error(`${path} returned ${response.statusCode}`)),
          );
          response.on("error", reject);
        },
      );

      request.on("timeout", () =>
        request.destroy(new Error(`${path}: no response within ${TIMEOUT_MS} ms`)),
      );
      request.on("error", reject);
    });
  }

  close(): void {
    this.agent.destroy();
    this.server.close();
    rmSync(this.socket, { force: true });
  }
}
