import { request as plainRequest } from "node:http";
import { request as secureRequest } from "node:https";
import type { SecureContextOptions } from "node:tls";
import { assert, parseDuration, readJson } from "@flotilla/base";
import type { ExtenderDocument } from "../configuration/document.ts";
import { createExtender, type Extender } from "./extender.ts";

type Tls = SecureContextOptions & { rejectUnauthorized?: boolean; servername?: string };

/** Maximum size of a response. The list of all nodes of a large cluster has about ten megabytes. */
const MAX_RESPONSE_BYTES = 64 << 20;

/**
 * Posts JSON and resolves to the JSON of the response. Rejects if the status is not 200 or the
 * request times out.
 */
function postJson(url: string, body: unknown, timeoutMs: number, tls: Tls): Promise<unknown> {
  const text = JSON.stringify(body);
  const request = url.startsWith("https:") ? secureRequest : plainRequest;
  const headers = { "content-type": "application/json", "content-length": Buffer.byteLength(text) };

  return new Promise((resolve, reject) => {
    const call = request(
      url,
      { method: "POST", headers, signal: AbortSignal.timeout(timeoutMs), ...tls },
      (response) => {
        const chunks: Buffer[] = [];
        let length = 0;

        response.on("error", reject);
        response.on("data", (chunk: Buffer) => {
          chunks.push(chunk);
          length += chunk.length;
          if (length > MAX_RESPONSE_BYTES) {
            call.destroy(new Error(`the response is longer than ${MAX_RESPONSE_BYTES} bytes`));
          }
        });
        response.on("end", () => {
          if (response.statusCode !== 200) {
            return reject(new Error(`failed ${url} with extender, code ${response.statusCode}`));
          }
          try {
            resolve(readJson(Buffer.concat(chunks).toString()));
          } catch (error) {
            reject(new Error(`${url} returned invalid JSON: ${(error as Error).message}`));
          }
        });
      },
    );

    call.on("error", reject);
    call.end(text);
  });
}

/** Creates an extender from its configuration. Certificate files are only read once, here. */
export function connectExtender(
  config: ExtenderDocument,
  readFile: (path: string) => string,
): Extender {
  const { insecure, serverName, caFile, certFile, keyFile } = config.tlsConfig ?? {};
  const tls: Tls = {
    // As upstream, the server's certificate is not verified if HTTPS is enabled without a CA.
    rejectUnauthorized: !(insecure || (config.enableHTTPS && !caFile)),
    ...(serverName ? { servername: serverName } : {}),
    ...(caFile ? { ca: readFile(caFile) } : {}),
    ...(certFile && keyFile ? { cert: readFile(certFile), key: readFile(keyFile) } : {}),
  };
  const timeoutMs = parseDuration(config.httpTimeout);
  assert(timeoutMs !== undefined, "the schema only accepts valid durations");
  const prefix = config.urlPrefix.replace(/\/+$/, "");
  return createExtender(config, (verb, body) =>
    postJson(`${prefix}/${verb}`, body, timeoutMs, tls),
  );
}
