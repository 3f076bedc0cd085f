import { connect as connectNet, isIP, type Socket, type TcpNetConnectOpts } from "node:net";
import {
  type ConnectionOptions,
  connect as connectTls,
  createSecureContext,
  type SecureContext,
} from "node:tls";
import { deleteOldest } from "@flotilla/base";

import { shortPath } from "../unix-path.ts";

const READ_BYTES = 256 << 10;

/** PEM data: the CA bundle that verifies the peer, and the local certificate and key. */
export interface TlsFiles {
  ca?: Buffer | string;
  cert?: Buffer | string;
  key?: Buffer | string;
}

/** TLS settings, including those for peers whose certificate doesn't match the dialed address. */
export type TlsOptions = Pick<
  ConnectionOptions,
  "ca" | "cert" | "key" | "minVersion" | "servername" | "rejectUnauthorized" | "checkServerIdentity"
>;

/**
 * Returns whether a connection uses TLS. The URL is "https://host:port", "http://host:port" or
 * "unix:///path". A unix socket uses TLS if TLS options are given.
 */
export const isSecure = ({ protocol }: URL, tls: TlsOptions | undefined): boolean =>
  protocol === "https:" || (protocol === "unix:" && tls !== undefined);

/**
 * Parses a target. The path of a unix socket is taken literally, as servers take it, so it may
 * contain "%", "#" and "?".
 */
export function parseTarget(target: string): URL {
  const path = /^unix:(?:\/\/)?(\/.*)$/s.exec(target)?.[1];
  return new URL(
    path === undefined ? target : `unix://${path.split("/").map(encodeURIComponent).join("/")}`,
  );
}

const MAX_CONTEXTS = 8;
const contexts = new Map<string, SecureContext>();

/**
 * Returns a cached SecureContext for these settings, because parsing certificates and keys takes as
 * much CPU time as the rest of a handshake.
 */
function getSecureContext({ ca, cert, key, minVersion }: TlsOptions): SecureContext {
  const id = [ca, cert, key, minVersion].map(String).join();
  const known = contexts.get(id);
  if (known) return known;
  // Certificates are rotated, so the oldest context is evicted.
  if (contexts.size >= MAX_CONTEXTS) deleteOldest(contexts);
  const context = createSecureContext({ ca, cert, key, minVersion });
  contexts.set(id, context);
  return context;
}

/** Returns the URL's host, without the brackets of an IPv6 address. */
export const getHost = (url: URL): string => url.hostname.replace(/^\[|\]$/g, "");

export const getPort = (url: URL): number =>
  Number(url.port || (url.protocol === "https:" ? 443 : 80));

/**
 * Connects a socket to the URL for HTTP/2. The options in `plain` apply only to connections without
 * TLS.
 */
function openSocket(
  url: URL,
  tls: TlsOptions | undefined,
  plain: Partial<TcpNetConnectOpts> = {},
): Socket {
  const connect = (address: { path: string } | { host: string; port: number }): Socket =>
    isSecure(url, tls)
      ? connectTls({ ...buildTlsOptions(url, tls), ...address })
      : connectNet({ ...plain, ...address } as TcpNetConnectOpts);
  if (url.protocol !== "unix:") return connect({ host: getHost(url), port: getPort(url) });
  const full = decodeURIComponent(url.pathname);
  const { path, release } = shortPath(full);
  const socket = connect({ path }).once("connect", release).once("close", release);
  // Errors name the path that the caller knows.
  if (path !== full) {
    socket.once("error", (error) => void (error.message = error.message.replace(path, full)));
  }
  return socket;
}

function buildTlsOptions(url: URL, tls: TlsOptions = {}): ConnectionOptions {
  const host = getHost(url);
  // RFC 6066 allows only host names here. The certificate is still checked against an IP address.
  const servername = tls.servername ?? (isIP(host) ? "" : host);
  return { ...tls, secureContext: getSecureContext(tls), ALPNProtocols: ["h2"], servername };
}

/** Starts the TLS handshake on a socket that is connected to the URL. */
export const startTls = (socket: Socket, url: URL, tls: TlsOptions | undefined): Socket =>
  connectTls({ ...buildTlsOptions(url, tls), socket, host: getHost(url) || undefined });

/**
 * Connects a socket and calls `onData` with received data. `onData` must not retain the bytes,
 * because the buffer is reused.
 */
export function watchSocket(
  url: URL,
  tls: TlsOptions | undefined,
  onData: (chunk: Buffer) => void,
): Socket {
  if (isSecure(url, tls)) return openSocket(url, tls).on("data", onData);
  // One buffer serves all reads. Node would allocate 64 KB for each of them, which would start the
  // garbage collector every few hundred reads.
  const buffer = Buffer.allocUnsafeSlow(READ_BYTES);
  const callback = (size: number) => {
    onData(buffer.subarray(0, size));
    return true;
  };
  return openSocket(url, tls, { onread: { buffer, callback } });
}
