import { request } from "node:https";
import { Pool, type Reply } from "../api-client.ts";
import type { BenchApiServer } from "../api-server.ts";

/** A pool of connections whose requests wait for a free one. */
export class Client {
  private readonly pool: Pool;
  private readonly size: number;
  private busy = 0;
  private readonly waiting: (() => void)[] = [];

  private constructor(pool: Pool, size: number) {
    this.pool = pool;
    this.size = size;
  }

  static async open(server: BenchApiServer, connections: number): Promise<Client> {
    return new Client(await Pool.open(server.ports, server.identity, connections), connections);
  }

  /** Rejects if the status is not 2xx. */
  async send(method: string, path: string, body?: object, contentType?: string): Promise<Reply> {
    if (this.busy < this.size) {
      this.busy++;
    } else {
      await new Promise<void>((resolve) => this.waiting.push(resolve));
    }
    try {
      return await this.pool.send(method, path, body, contentType);
    } finally {
      const next = this.waiting.shift();
      if (next) {
        next();
      } else {
        this.busy--;
      }
    }
  }

  /** Calls `send` with each index below `count`, and keeps all connections busy meanwhile. */
  async repeat(count: number, send: (index: number) => Promise<unknown>): Promise<void> {
    let next = 0;
    const worker = async () => {
      while (next < count) await send(next++);
    };
    await Promise.all(Array.from({ length: this.size }, worker));
  }

  close(): void {
    this.pool.close();
  }
}

/**
 * Returns the first string member with this name and prefix in a line of JSON. Parsing whole
 * objects would take CPU time from the control plane.
 */
export function firstString(line: string, name: string, prefix = ""): string | undefined {
  const key = `"${name}":"`;
  const at = line.indexOf(key + prefix);
  return at < 0 ? undefined : line.slice(at + key.length, line.indexOf('"', at + key.length));
}

/**
 * Passes each event of a watch to `onEvent` as a line of JSON, until that returns true. If the
 * server closes the watch, it resumes after the last event.
 * @param path includes a query with `watch=true`
 * @returns how often the server closed the watch
 */
export async function watchUntil(
  server: BenchApiServer,
  path: string,
  onEvent: (line: string) => boolean,
): Promise<number> {
  let version = "";

  const watchOnce = () =>
    new Promise<boolean>((resolve, reject) => {
      const options = {
        host: "127.0.0.1",
        port: server.ports[0],
        path: `${path}&resourceVersion=${version}`,
        agent: false,
      };
      const watch = request({ ...options, ...server.identity }, (response) => {
        if (response.statusCode !== 200) reject(new Error(`GET ${path}: ${response.statusCode}`));
        let rest = "";
        response.on("close", () => resolve(false)).on("error", reject);
        response.setEncoding("latin1").on("data", (text: string) => {
          const lines = (rest + text).split("\n");
          rest = lines.pop()!;
          for (const line of lines) {
            if (line.startsWith('{"type":"ERROR"')) reject(new Error(`GET ${path}: ${line}`));
            version = firstString(line, "resourceVersion") ?? version;
            if (!onEvent(line)) continue;
            resolve(true);
            watch.destroy();
          }
        });
      });
      watch.on("error", reject).end();
    });

  let closed = 0;
  while (!(await watchOnce())) closed++;
  return closed;
}
