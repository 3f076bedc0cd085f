import { type Agent, request as httpsRequest, type RequestOptions } from "node:https";
import { createSecureContext, type SecureContext } from "node:tls";
import { readJson } from "@flotilla/base";
import { issue, issuePrivilegedUser, type KeyPair } from "@flotilla/pki";
import { systemRandom } from "@flotilla/process";
import type { Harness } from "./harness.ts";

export interface ApiResponse {
  status: number;
  headers: Record<string, string | string[] | undefined>;
  text: string;
  /** The body, parsed if it is JSON. */
  json: any;
}

export interface RequestParams {
  method?: string;
  /** Objects are sent as JSON. */
  body?: object | string | Buffer;
  headers?: Record<string, string | string[]>;
  replica?: number;
  /** Reuses connections. Without an agent, each request opens a new one. */
  agent?: Agent;
}

/** A client of an API server, with a certificate, a token or no credentials. */
export class Caller {
  private readonly harness: Harness;
  private readonly tls: RequestOptions & { secureContext: SecureContext };
  private readonly token: string | undefined;

  constructor(harness: Harness, credentials: Partial<KeyPair> & { token?: string } = {}) {
    this.harness = harness;
    const { cert, key, token } = credentials;
    const pair = { ca: harness.cas.ca.cert, ...(cert && key ? { cert, key } : {}) };
    // Connections share the parsed certificates. An agent distinguishes clients by the PEM strings.
    // Tests open thousands of connections, and by default the post-quantum key exchange would take
    // a third of their CPU time.
    this.tls = { ...pair, secureContext: createSecureContext({ ...pair, ecdhCurve: "X25519" }) };
    this.token = token;
  }

  static admin(harness: Harness): Caller {
    return new Caller(
      harness,
      issuePrivilegedUser(harness.cas, { nowMs: Date.now(), random: systemRandom }),
    );
  }

  /** Returns a client with a certificate of the cluster's CA. */
  static named(harness: Harness, commonName: string, ...organizations: string[]): Caller {
    const env = { nowMs: Date.now(), random: systemRandom };
    return new Caller(
      harness,
      issue(harness.cas.ca, { subject: { commonName, organizations }, usages: ["client"] }, env),
    );
  }

  request(
    path: string,
    { method = "GET", body, headers = {}, replica = 0, agent }: RequestParams = {},
  ): Promise<ApiResponse> {
    const bytes =
      body === undefined
        ? undefined
        : typeof body === "string" || Buffer.isBuffer(body)
          ? body
          : JSON.stringify(body);

    return new Promise((resolve, reject) => {
      const request = httpsRequest(
        {
          ...this.tls,
          host: "127.0.0.1",
          port: this.harness.port(replica),
          path,
          method,
          agent: agent ?? false,
          headers: {
            ...(this.token === undefined ? {} : { authorization: `Bearer ${this.token}` }),
            ...(bytes === undefined
              ? {}
              : {
                  "content-type": "application/json",
                  "content-length": String(Buffer.byteLength(bytes)),
                }),
            ...headers,
          },
        },
        (response) => {
          const chunks: Buffer[] = [];
          response.on("data", (chunk: Buffer) => chunks.push(chunk));
          response.on("error", reject);
          response.on("end", () => {
            const text = Buffer.concat(chunks).toString();
            let json: unknown;
            try {
              json = readJson(text);
            } catch {}
            resolve({ status: response.statusCode!, headers: response.headers, text, json });
          });
        },
      );

      request.on("error", reject);
      request.end(bytes);
    });
  }

  post(path: string, body: object, headers: Record<string, string> = {}): Promise<ApiResponse> {
    return this.request(path, { method: "POST", body, headers });
  }

  put(path: string, body: object): Promise<ApiResponse> {
    return this.request(path, { method: "PUT", body });
  }

  merge(path: string, body: object): Promise<ApiResponse> {
    return this.request(path, {
      method: "PATCH",
      body,
      headers: { "content-type": "application/merge-patch+json" },
    });
  }

  delete(path: string): Promise<ApiResponse> {
    return this.request(path, { method: "DELETE" });
  }
}
