import { readFileSync } from "node:fs";
import { type IncomingMessage, request } from "node:http";
import type { Duplex } from "node:stream";
import { connect as connectTls, createSecureContext, getCACertificates, type SecureContext, type TLSSocket } from "node:tls";
import type { Dial } from "./dial.ts";
import { ImageError, PassingError } from "./errors.ts";
import type { TlsOptions } from "./registries.ts";

export interface HttpRequest {
  method?: "GET" | "POST";
  headers?: Record<string, string>;
  body?: string;
  tls: TlsOptions;
}

/** The answer to a request. The caller has to read its body to the end, or destroy it. */
export interface HttpReply {
  url: URL;
  status: number;
  statusText: string;
  headers: IncomingMessage["headers"];
  body: IncomingMessage;
}

/** A request fails if the registry sends no data for this time. */
const SILENCE_MS = 60_000;
const TEXT_BYTES_MAX = 8 * 1024 * 1024;

/** Sends one request on its own connection. @throws PassingError if there is no answer */
export async function send(dial: Dial, url: URL, { method = "GET", headers = {}, body, tls }: HttpRequest): Promise<HttpReply> {
  const secure = url.protocol === "https:";
  const host = url.hostname.replace(/^\[|\]$/g, "");
  const failed = (error: Error) =>
    new PassingError(
      `failed to do request: ${method === "GET" ? "Get" : "Post"} "${url.origin}${url.pathname}": ${error.message || (error as NodeJS.ErrnoException).code}`,
    );
  let socket: Duplex;
  try {
    socket = await dial(host, Number(url.port) || (secure ? 443 : 80), secure);
    if (secure) socket = await encrypted(socket, host, tls);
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
    call.setTimeout(SILENCE_MS, () => call.destroy(new Error(`no data for ${SILENCE_MS / 1000} s`)));
    call.once("response", (reply) =>
      resolve({ url, status: reply.statusCode ?? 0, statusText: reply.statusMessage ?? "", headers: reply.headers, body: reply }),
    );
    call.on("error", (error) => reject(failed(error)));
    call.end(body);
  });
}

let plain: SecureContext | undefined;

/**
 * Returns the TLS settings. They trust Node's certificate authorities and those of the machine, where companies install their
 * own.
 */
function secureContext({ ca_file, cert_file, key_file }: TlsOptions): SecureContext {
  if (!ca_file && !cert_file && plain) return plain;
  const file = (path: string | undefined) => (path ? readFileSync(path, "utf8") : undefined);
  const trusted = (["bundled", "extra", "system"] as const).flatMap((source) => getCACertificates(source));
  const ca = [...new Set([...trusted, ...(ca_file ? [file(ca_file)!] : [])])];
  const context = createSecureContext({ ca, cert: file(cert_file), key: file(key_file) });
  if (!ca_file && !cert_file) plain = context;
  return context;
}

function encrypted(socket: Duplex, host: string, tls: TlsOptions): Promise<TLSSocket> {
  return new Promise((resolve, reject) => {
    const over = connectTls({
      socket,
      host,
      servername: /^[\d.]+$|:/.test(host) ? "" : host,
      secureContext: secureContext(tls),
      rejectUnauthorized: !tls.insecure_skip_verify,
    });
    over.once("error", reject);
    over.once("secureConnect", () => {
      over.off("error", reject);
      resolve(over);
    });
  });
}

/** Reads a short body as text. @throws PassingError if it breaks off, or if it is longer than any manifest */
export async function textOf({ body, url }: HttpReply): Promise<string> {
  const chunks: Buffer[] = [];
  let size = 0;
  try {
    for await (const chunk of body) {
      size += (chunk as Buffer).length;
      if (size > TEXT_BYTES_MAX) throw new Error(`the answer is longer than ${TEXT_BYTES_MAX} bytes`);
      chunks.push(chunk as Buffer);
    }
  } catch (error) {
    throw new PassingError(`failed to read ${url.origin}${url.pathname}: ${(error as Error).message}`, undefined, { cause: error });
  }
  return Buffer.concat(chunks).toString("utf8");
}
