import { readFileSync } from "node:fs";
import { Agent, request } from "node:https";
import { join } from "node:path";
import { readJson } from "@flotilla/base";
import type { ApiResponse } from "./compare.ts";
import type { Step } from "./sequences.ts";

/**
 * Maximum number of readiness probes. On a busy host, upstream's server is slow to become ready.
 */
const MAX_READY_ATTEMPTS = 3_000;

/** Placeholder for the body if the server closed the connection without a response. */
export const NO_RESPONSE = "no answer";

/** An administrator's client for an API server. `dir` holds the certificates. */
export class Client {
  private readonly port: number;
  private readonly agent: Agent;

  constructor(dir: string, port: number) {
    const file = (name: string) => readFileSync(join(dir, name));
    this.port = port;
    this.agent = new Agent({
      keepAlive: true,
      ca: file("ca.crt"),
      cert: file("admin.crt"),
      key: file("admin.key"),
    });
  }

  send(step: Step): Promise<ApiResponse> {
    const { method, path, body, type, accept, as } = step;
    const sent = body === undefined || typeof body === "string" ? body : JSON.stringify(body);
    const headers = {
      ...(sent === undefined
        ? {}
        : {
            "content-type": type ?? "application/json",
            "content-length": Buffer.byteLength(sent),
          }),
      ...(accept === undefined ? {} : { accept }),
      ...(as === undefined ? {} : { "impersonate-user": as }),
    };

    return new Promise((resolve, reject) => {
      const call = request(
        { host: "127.0.0.1", port: this.port, method, path, headers, agent: this.agent },
        (response) => {
          let text = "";
          response.setEncoding("utf8").on("data", (chunk: string) => (text += chunk));
          response.on("end", () => {
            const { "content-type": contentType = "", warning } = response.headers;
            resolve({
              status: response.statusCode!,
              type: contentType,
              warning: String(warning ?? ""),
              body: parsed(text),
            });
          });
        },
      );

      call.on("error", (error: NodeJS.ErrnoException) => {
        // A server may close an idle connection just as it is reused. It hasn't received the
        // request in that case.
        if (call.reusedSocket && error.code === "ECONNRESET") {
          resolve(this.send(step));
        }
        // A Go server closes the connection if a request makes it panic.
        else if (error.code === "ECONNRESET") {
          resolve({ status: 500, type: "", warning: "", body: NO_RESPONSE });
        } else {
          reject(
            new Error(`${method} ${path} at port ${this.port}: ${error.message}`, { cause: error }),
          );
        }
      });
      call.end(sent);
    });
  }

  async ready(): Promise<void> {
    for (let attempt = 0; attempt < MAX_READY_ATTEMPTS; attempt++) {
      const status = await this.send({ method: "GET", path: "/readyz" }).then(
        (reply) => reply.status,
        () => 0,
      );
      if (status === 200) return;
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
    throw new Error("upstream's server is not ready");
  }

  close(): void {
    this.agent.destroy();
  }
}

/** Returns the parsed body. A watch has an event in each line. */
function parsed(text: string): unknown {
  try {
    return text.includes("}\n{")
      ? text
          .trim()
          .split("\n")
          .map((line) => readJson(line))
      : readJson(text);
  } catch {
    return text;
  }
}
