import net from "node:net";
import type { Clock } from "@flotilla/base";
import type { Balancer } from "./balancer.ts";
import type { Counts } from "./counts.ts";
import { splitHostPort } from "./dial.ts";
import type { Handle, Raw } from "./raw-binding.ts";
import { relayRaw } from "./raw-relay.ts";
import type { Listening, MonitoredConnection } from "./types.ts";

const BACKLOG = 4096; // the kernel caps it at net.core.somaxconn
const KEEP_ALIVE_SECONDS = 60;

/**
 * Listens for TCP connections with raw handles: `net` opens the socket, and we take over new
 * connections before `net` wraps them.
 */
export function listenRaw(
  raw: Raw,
  target: object,
  balancer: Balancer,
  clock: Clock,
  counts: Counts,
): Promise<Listening> {
  const server = net.createServer();
  return new Promise((resolve, reject) => {
    server.once("error", reject);
    server.listen(target, BACKLOG, () => {
      server.removeListener("error", reject);
      server.on("error", () => {});
      // Node's types don't contain the server's handle.
      const { _handle: handle } = server as unknown as { _handle: Handle };
      // On Linux, accepted sockets inherit this option.
      handle.setKeepAlive(true, KEEP_ALIVE_SECONDS);
      handle.onconnection = (status, client) => {
        // libuv retries accept errors such as EMFILE by itself
        if (status === 0) accept(raw, client, balancer, clock, counts);
      };
      // close() only stops accepting. Established connections continue.
      resolve({ changed() {}, close: () => void server.close() });
    });
  });
}

function accept(raw: Raw, client: Handle, balancer: Balancer, clock: Clock, counts: Counts): void {
  counts.connections++;
  const { address: clientIp = "", port: clientPort = 0 } = balancer.needsClient
    ? getPeer(client)
    : {};
  const candidates = balancer.candidates(clientIp);

  // The client's data is not read until an endpoint is connected. If the client disconnects, the
  // relay notices that with its first read.
  const attempt = (index: number): void => {
    const target = candidates.length > 0 ? candidates[index % candidates.length] : undefined;
    const timeoutMs = balancer.dialTimeoutsMs[index];
    if (target === undefined || timeoutMs === undefined) {
      counts.refused++;
      client.reset();
      return;
    }

    const { monitor } = balancer;
    let monitored: MonitoredConnection | undefined;
    const stopMonitoring = () => monitored && monitor?.remove(monitored);

    const connected = (backend: Handle | undefined) => {
      if (!backend) {
        stopMonitoring();
        balancer.failed(target);
        attempt(index + 1);
        return;
      }
      balancer.succeeded(clientIp, target);
      const connection = balancer.opened(() => getPeer(client).address ?? "", target);
      if (monitored) monitored.abort = () => connection.abort();
      relayRaw(raw, client, backend, connection, stopMonitoring);
    };

    balancer.source(clientIp, target, (address) => {
      const from = address ? { address, port: clientPort } : undefined;
      const backend = dial(raw, target, from, clock, timeoutMs, connected);
      if (!backend || !monitor) return;
      // A connection attempt ends by itself, so there is nothing to abort yet.
      monitored = { client, backend, abort() {} };
      monitor.add(monitored);
    });
  };

  attempt(0);
}

interface Peer {
  address?: string;
  port?: number;
}

/**
 * Connects to an endpoint, from a local address if one is given. Calls `done` once, with undefined
 * if the connection is refused or times out.
 * @returns the connecting socket, or undefined if it has failed already
 */
function dial(
  raw: Raw,
  target: string,
  from: Required<Peer> | undefined,
  clock: Clock,
  timeoutMs: number,
  done: (backend: Handle | undefined) => void,
): Handle | undefined {
  let finished = false;
  const finish = (ok: boolean) => {
    if (finished) return;
    finished = true;
    timer.cancel();
    done(ok ? socket : undefined);
    if (!ok) socket?.close();
  };
  const timer = clock.setTimeout(() => finish(false), timeoutMs);
  const connect = (port: number) =>
    startConnect(raw, target, from && { ...from, port }, (status) => finish(status === 0));
  // The client's source port is preserved too, unless it is already in use for a connection to the
  // same endpoint.
  const socket = connect(from?.port ?? 0) ?? (from && connect(0));
  if (!socket) finish(false);
  return socket;
}

/** Starts a nonblocking connect. Returns undefined if it fails immediately. */
function startConnect(
  raw: Raw,
  target: string,
  from: Required<Peer> | undefined,
  done: (status: number) => void,
): Handle | undefined {
  const { host, port } = splitHostPort(target);
  const socket = raw.newSocket();
  const request = raw.connectRequest(done);
  const failed = host.includes(":")
    ? (from && socket.bind6(from.address, from.port, 0)) || socket.connect6(request, host, port)
    : (from && socket.bind(from.address, from.port)) || socket.connect(request, host, port);
  if (!failed) {
    // Registers for the connection and for data in one system call. Nothing is read before `done`
    // is called.
    socket.readStart();
    return socket;
  }
  socket.close();
  return undefined;
}

function getPeer(handle: Handle): Peer {
  const out: Peer = {};
  return handle.getpeername(out) === 0 ? out : {};
}
