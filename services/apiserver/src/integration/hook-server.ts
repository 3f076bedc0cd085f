import { createServer, type Server } from "node:https";
import { readJson } from "@flotilla/base";
import { issue } from "@flotilla/pki";
import { systemRandom } from "@flotilla/process";
import type { Harness } from "./harness.ts";

export type Review = { uid: string; [field: string]: any };

/** A webhook server over TLS, with one handler per path. */
export class HookServer {
  readonly received: { path: string; request: Review }[] = [];
  readonly handlers = new Map<string, (request: Review) => object | Promise<object>>();
  private server!: Server;

  async start(harness: Harness, names: string[] = []): Promise<void> {
    const env = { nowMs: Date.now(), random: systemRandom };
    const altNames = ["127.0.0.1", "localhost", ...names];
    const pair = issue(
      harness.cas.ca,
      { subject: { commonName: "webhook" }, usages: ["server"], altNames },
      env,
    );

    this.server = createServer({ cert: pair.cert, key: pair.key }, (request, response) => {
      const chunks: Buffer[] = [];
      request.on("data", (chunk: Buffer) => chunks.push(chunk));
      request.on("end", async () => {
        const review = readJson<any>(Buffer.concat(chunks).toString());
        const path = request.url!.split("?")[0]!;
        this.received.push({ path, request: review.request });
        const reply = await this.handlers.get(path)?.(review.request);
        if (!reply) return void response.writeHead(404).end();

        const { apiVersion, kind } = review;
        response.setHeader("content-type", "application/json");
        response.end(
          JSON.stringify({ apiVersion, kind, response: { uid: review.request.uid, ...reply } }),
        );
      });
    });

    await new Promise<void>((resolve) => this.server.listen(0, "127.0.0.1", resolve));
  }

  get port(): number {
    return (this.server.address() as { port: number }).port;
  }

  clientConfig(harness: Harness, path: string): object {
    return {
      url: `https://127.0.0.1:${this.port}${path}`,
      caBundle: Buffer.from(harness.cas.ca.cert).toString("base64"),
    };
  }

  stop(): void {
    this.server?.closeAllConnections();
    this.server?.close();
  }
}

/** Returns a mutating webhook's response with a JSON patch. */
export const patch = (...operations: object[]): object => ({
  allowed: true,
  patchType: "JSONPatch",
  patch: Buffer.from(JSON.stringify(operations)).toString("base64"),
});
