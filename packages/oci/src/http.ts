import { readFileSync } from "node:fs";
import { type IncomingMessage, request } from "node:http";
import type { Duplex } from "node:stream";
import {
  connect as connectTls,
  createSecureContext,
  getCACertificates,
  type SecureContext,
  type TLSSocket,
} from "node:tls";
import { toGoMessage } from "@flotilla/base";
import type { Dial } from "./dial.ts";
import { ImageError, TransientError } from "./errors.ts";
import type { TlsOptions } from "./registries.ts";

export interface HttpRequest {
  method?: "GET" | "HEAD" | "POST";
  headers?: Record<string, string>;
  body?: string;
  tls: TlsOptions;
}

/** An HTTP response. The caller must consume or destroy its body. */
export interface HttpResponse {
  url: URL;
  status: number;
  statusText: string;
  headers: IncomingMessage["headers"];
  body: IncomingMessage;
}

/** A request fails if the registry sends no data for this time. */
const IDLE_TIMEOUT_MS = 60_000;
const GO_METHOD_NAMES = { GET: "Get", HEAD: "Head", POST: "Post" };
const MAX_TEXT_BYTES = 8 * 1024 * 1024;

/**
 * Sends one request on a new connection.
 * @throws TransientError if there is no response
 */
export async function send(
  dial: Dial,
  url: URL,
  { method = "GET", headers = {}, body, tls }: HttpRequest,
): Promise<HttpResponse> {
  const secure = url.protocol === "https:";
  const host = url.hostname.replace(/^\[|\]$/g, "");

  const failed = (error: Error) =>
    new TransientError(
      `failed to do request: ${GO_METHOD_NAMES[method]} "${url.origin}${url.pathname}": ${toGoMessage(error.message) || (error as NodeJS.ErrnoException).code}`,
    );

  let socket: Duplex;
  try {
    socket = await dial(host, Number(url.port) || (secure ? 443 : 80), secure);
    if (secure) socket = await startTls(socket, host, tls);
  } catch (error) {
    throw error instanceof ImageError ? error : failed(error as Error);
  }

  return new Promise((resolve, reject) => {
    const call = request({
      method,
      path: `${url.pathname}${url.search}`,
      headers: { host: url.host, connection: "close", "user-agent": "flotilla", ...headers },
      createConnection: () => socket,
    });

    call.setTimeout(IDLE_TIMEOUT_MS, () =>
      call.destroy(new Error(`no data for ${IDLE_TIMEOUT_MS / 1000} s`)),
    );
    call.once("response", (reply) =>
      resolve({
        url,
        status: reply.statusCode ?? 0,
        statusText: reply.statusMessage ?? "",
        headers: reply.headers,
        body: reply,
      }),
    );
    call.on("error", (error) => reject(failed(error)));

    call.end(body);
  });
}

let defaultContext: SecureContext | undefined;

/**
 * Returns a TLS context that trusts Node's bundled CAs and the system's, where corporate CAs are
 * installed.
 */
function secureContext({ ca_file, cert_file, key_file }: TlsOptions): SecureContext {
  if (!ca_file && !cert_file && defaultContext) return defaultContext;
  const file = (path: string | undefined) => (path ? readFileSync(path, "utf8") : undefined);
  const trusted = (["bundled", "extra", "system"] as const).flatMap((source) =>
    getCACertificates(source),
  );
  const ca = [...new Set([...trusted, ...(ca_file ? [readFileSync(ca_file, "utf8")] : [])])];
  const context = createSecureContext({ ca, cert: file(cert_file), key: file(key_file) });
  if (!ca_file && !cert_file) defaultContext = context;
  return context;
}

function startTls(socket: Duplex, host: string, tls: TlsOptions): Promise<TLSSocket> {
  return new Promise((resolve, reject) => {
    const tlsSocket = connectTls({
      socket,
      host,
      servername: /^[\d.]+$|:/.test(host) ? "" : host,
      secureContext: secureContext(tls),
      rejectUnauthorized: !tls.insecure_skip_verify,
    });
    tlsSocket.once("error", reject);
    tlsSocket.once("secureConnect", () => {
      tlsSocket.off("error", reject);
      resolve(tlsSocket);
    });
  });
}

/**
 * Reads a short body as text.
 * @throws TransientError if it is truncated, or longer than any manifest
 */
export async function readText({ body, url }: HttpResponse): Promise<string> {
  const chunks: Buffer[] = [];
  let size = 0;
  try {
    for await (const chunk of body) {
      size += (chunk as Buffer).length;
      if (size > MAX_TEXT_BYTES) {
        throw new Error(`the response is longer than ${MAX_TEXT_BYTES} bytes`);
      }
      chunks.push(chunk as Buffer);
    }
  } catch (error) {
    throw new TransientError(
      `failed to read ${url.origin}${url.pathname}: ${(error as Error).message}`,
      undefined,
      { cause: error },
    );
  }
  return Buffer.concat(chunks).toString("utf8");
}
