import http from "node:http";
import {
  CloudError,
  type ErrorBody,
  type ErrorCode,
  type ResourceName,
  type Resources,
} from "./types.ts";

/**
 * The cloud API's endpoint, as a URL ("http://172.30.0.1:8770") or a Unix socket, with its bearer
 * token. A `--cloud-config` file contains the URL form as JSON.
 */
export type Endpoint = { token: string } & ({ url: string } | { socketPath: string });

const TIMEOUT_MS = 30_000;

/**
 * A client for the simulated cloud's API. Each method throws a CloudError if the request is
 * rejected.
 */
export class CloudClient {
  private readonly endpoint: Endpoint;
  private readonly agent = new http.Agent({ keepAlive: true });

  constructor(endpoint: Endpoint) {
    this.endpoint = endpoint;
  }

  async list<R extends ResourceName>(resource: R): Promise<Resources[R][]> {
    return ((await this.send("GET", `/v1/${resource}`)) as { items: Resources[R][] }).items;
  }

  /** Resolves to undefined if there is no such object. */
  async find<R extends ResourceName>(resource: R, id: string): Promise<Resources[R] | undefined> {
    try {
      return (await this.send("GET", `/v1/${resource}/${encodeURIComponent(id)}`)) as Resources[R];
    } catch (error) {
      if (error instanceof CloudError && error.code === "NotFound") return undefined;
      throw error;
    }
  }

  create = <R extends ResourceName>(resource: R, spec: object): Promise<Resources[R]> =>
    this.send("POST", `/v1/${resource}`, spec) as Promise<Resources[R]>;

  /** Creates an object with this id, or replaces it. */
  put = <R extends ResourceName>(resource: R, id: string, spec: object): Promise<Resources[R]> =>
    this.send("PUT", `/v1/${resource}/${encodeURIComponent(id)}`, spec) as Promise<Resources[R]>;

  /** Does nothing if there is no such object. */
  async delete(resource: ResourceName, id: string): Promise<void> {
    await this.send("DELETE", `/v1/${resource}/${encodeURIComponent(id)}`).catch((error) => {
      if (!(error instanceof CloudError && error.code === "NotFound")) throw error;
    });
  }

  /** Calls an action of an object, such as "stop" for an instance or "attach" for a volume. */
  act = <R extends ResourceName>(
    resource: R,
    id: string,
    action: string,
    body: object = {},
  ): Promise<Resources[R]> =>
    this.send("POST", `/v1/${resource}/${encodeURIComponent(id)}/${action}`, body) as Promise<
      Resources[R]
    >;

  close(): void {
    this.agent.destroy();
  }

  private send(method: string, path: string, body?: object): Promise<unknown> {
    const text = body === undefined ? undefined : JSON.stringify(body);
    const headers = {
      authorization: `Bearer ${this.endpoint.token}`,
      ...(text === undefined
        ? {}
        : { "content-type": "application/json", "content-length": Buffer.byteLength(text) }),
    };
    const options = { method, headers, agent: this.agent, timeout: TIMEOUT_MS };

    return new Promise((resolve, reject) => {
      const onResponse = (response: http.IncomingMessage) => {
        const chunks: Buffer[] = [];
        response.on("data", (chunk) => chunks.push(chunk));
        response.on("error", reject);
        response.on("end", () => {
          try {
            resolve(parseResponse(response.statusCode ?? 0, Buffer.concat(chunks).toString()));
          } catch (error) {
            reject(error);
          }
        });
      };

      const request =
        "url" in this.endpoint
          ? http.request(new URL(path, this.endpoint.url), options, onResponse)
          : http.request({ ...options, path, socketPath: this.endpoint.socketPath }, onResponse);
      request.on("timeout", () =>
        request.destroy(new Error(`the cloud did not respond within ${TIMEOUT_MS / 1000} s`)),
      );
      request.on("error", (error) =>
        reject(new CloudError("Unavailable", `the cloud's API can't be reached: ${error.message}`)),
      );
      request.end(text);
    });
  }
}

function parseResponse(status: number, text: string): unknown {
  if (status >= 200 && status < 300) return text === "" ? undefined : JSON.parse(text);
  let body: Partial<ErrorBody> = {};
  try {
    body = JSON.parse(text) as ErrorBody;
  } catch {} // the response did not come from the cloud API
  const { code, message } = body.error ?? {
    code: "Internal" as ErrorCode,
    message: `the cloud responded with ${status}: ${text.slice(0, 200)}`,
  };
  throw new CloudError(code, message);
}
