import { Agent, request } from "node:https";
import type { Identity } from "../../perf/bench/api-client.ts";

export type Json = any;

const MERGE = "application/merge-patch+json";

/**
 * A JSON client for the API with administrator rights. Paths have no leading slash. A status other
 * than 2xx is an error.
 */
export class Api {
  private readonly port: number;
  private readonly agent: Agent;

  constructor(port: number, identity: Identity) {
    this.port = port;
    this.agent = new Agent({ keepAlive: true, maxSockets: 16, ...identity });
  }

  get = (path: string): Promise<Json> => this.call("GET", path);
  post = (path: string, body: object): Promise<Json> => this.call("POST", path, body);
  put = (path: string, body: object): Promise<Json> => this.call("PUT", path, body);
  patch = (path: string, body: object): Promise<Json> => this.call("PATCH", path, body, MERGE);
  remove = (path: string, options: object = {}): Promise<Json> =>
    this.call("DELETE", path, options);
  list = async (path: string): Promise<Json[]> => (await this.get(path)).items;

  /** Returns undefined if there is no such object. */
  async find(path: string): Promise<Json | undefined> {
    return this.get(path).catch((error: ApiError) => {
      if (error.status === 404) return undefined;
      throw error;
    });
  }

  close(): void {
    this.agent.destroy();
  }

  private call(
    method: string,
    path: string,
    body?: object,
    type = "application/json",
  ): Promise<Json> {
    return new Promise((resolve, reject) => {
      const text = body && JSON.stringify(body);
      // Node doesn't set the content-length of a DELETE request with a body.
      const headers = {
        accept: "application/json",
        ...(text ? { "content-type": type, "content-length": Buffer.byteLength(text) } : {}),
      };

      const sent = request(
        {
          host: "127.0.0.1",
          port: this.port,
          method,
          path: `/${path}`,
          agent: this.agent,
          headers,
        },
        (response) => {
          const chunks: Buffer[] = [];
          response.on("data", (chunk: Buffer) => chunks.push(chunk));
          response.on("error", reject);
          response.on("end", () => {
            const reply = Buffer.concat(chunks).toString();
            const status = response.statusCode!;
            if (status < 300) {
              resolve(JSON.parse(reply));
            } else {
              reject(new ApiError(`${method} ${path}: ${status} ${reply}`, status));
            }
          });
        },
      );

      sent.on("error", reject);
      sent.end(text);
    });
  }
}

export class ApiError extends Error {
  readonly status: number;

  constructor(message: string, status: number) {
    super(message);
    this.status = status;
  }
}
