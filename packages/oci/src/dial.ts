import { type IncomingMessage, request } from "node:http";
import { connect, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import { connect as connectTls } from "node:tls";
import { ImageError } from "./errors.ts";
import { type Proxies, proxyFor } from "./proxy.ts";

interface Connection extends Duplex {
  /** The IP address that the host's name resolved to. It is unknown behind a proxy. */
  peerAddress?: string | undefined;
}

/**
 * Connects to a port of a host.
 * @param secure whether the caller will use TLS on the connection, which selects the proxy
 */
export type Dial = (host: string, port: number, secure: boolean) => Promise<Connection>;

const CONNECT_TIMEOUT_MS = 15_000;

/** Connects directly, or through the proxies that the environment names. */
export function dialDirectly(proxies: Proxies): Dial {
  return async (host, port, secure) => {
    const proxy = proxyFor(host, port, secure, proxies);
    if (!proxy) {
      const socket = await waitUntilConnected(connect({ host, port }), "connect");
      return Object.assign(socket, { peerAddress: socket.remoteAddress });
    }

    const at = {
      host: proxy.hostname,
      port: Number(proxy.port) || (proxy.protocol === "https:" ? 443 : 80),
    };
    const socket =
      proxy.protocol === "https:" ? connectTls({ ...at, servername: at.host }) : connect(at);
    const login = `${decodeURIComponent(proxy.username)}:${decodeURIComponent(proxy.password)}`;
    const headers: Record<string, string> = proxy.username
      ? { "proxy-authorization": `Basic ${Buffer.from(login).toString("base64")}` }
      : {};
    return waitUntilConnected(
      socket,
      proxy.protocol === "https:" ? "secureConnect" : "connect",
    ).then((open) => openTunnel(open, host, port, headers));
  };
}

/**
 * Returns a Dial whose connections are closed when the signal aborts. Later dials fail, so that a
 * pull stops instead of retrying.
 */
export function untilAborted(dial: Dial, signal: AbortSignal): Dial {
  const cancelled = () => new ImageError("unavailable", "context canceled");
  return async (host, port, secure) => {
    if (signal.aborted) throw cancelled();
    const socket = await dial(host, port, secure);
    const close = () => socket.destroy(cancelled());
    if (signal.aborted) close();
    signal.addEventListener("abort", close);
    socket.once("close", () => signal.removeEventListener("abort", close));
    return socket;
  };
}

function waitUntilConnected(socket: Socket, event: "connect" | "secureConnect"): Promise<Socket> {
  return new Promise((resolve, reject) => {
    socket.setTimeout(CONNECT_TIMEOUT_MS, () => socket.destroy(new Error("connection timed out")));
    socket.once("error", reject);
    socket.once(event, () => {
      socket.setTimeout(0);
      socket.off("error", reject);
      resolve(socket);
    });
  });
}

/** Opens a tunnel through a proxy with HTTP CONNECT (RFC 9110, section 9.3.6). */
function openTunnel(
  socket: Socket,
  host: string,
  port: number,
  headers: Record<string, string>,
): Promise<Duplex> {
  const target = `${host.includes(":") ? `[${host}]` : host}:${port}`;
  return new Promise((resolve, reject) => {
    const call = request({
      method: "CONNECT",
      path: target,
      headers: { host: target, ...headers },
      createConnection: () => socket,
    });
    call.once("error", reject);
    call.once("connect", (reply: IncomingMessage, tunnel: Duplex, head: Buffer) => {
      if (reply.statusCode !== 200) {
        tunnel.destroy();
        return reject(
          new Error(
            `the proxy does not connect to ${target}: ${reply.statusCode} ${reply.statusMessage}`,
          ),
        );
      }
      if (head.length > 0) tunnel.unshift(head);
      resolve(tunnel);
    });
    call.end();
  });
}
