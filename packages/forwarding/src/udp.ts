import dgram from "node:dgram";
import { once } from "node:events";
import net from "node:net";
import type { Clock, Timer } from "@flotilla/base";
import type { Balancer } from "./balancer.ts";
import type { Counts } from "./counts.ts";
import { splitHostPort } from "./dial.ts";
import type { Listening, TrackedConnection } from "./types.ts";

/**
 * Idle timeout of a flow. It is shorter than conntrack's 30 s, because each flow has its own socket
 * and resolvers open one for every name.
 */
const FLOW_IDLE_MS = 10_000;
/**
 * Idle timeout of longer streams, as in conntrack. Games, VPNs and VoIP often send only occasional
 * keepalives and would otherwise lose their endpoint. A resolver sends at most two queries from one
 * port and gets two responses.
 */
const STREAM_IDLE_MS = 120_000;
const STREAM_DATAGRAMS = 5;
/** Maximum number of flows per listener. At the limit, the least recently used flow is evicted. */
const FLOW_LIMIT = 4_096;
const SWEEP_MS = 2_000;

/** Maximum number of datagrams queued per flow while its socket is connecting. */
const WAITING_LIMIT = 16;

interface Flow {
  backend: string;
  socket: dgram.Socket;
  /** Datagrams that arrived before the socket was connected. Undefined once it is. */
  waiting: Buffer[] | undefined;
  connection: TrackedConnection;
  /** Time of the last datagram in either direction. */
  usedMs: number;
  /** Number of datagrams in both directions. */
  count: number;
  closed: boolean;
}

/**
 * Listens for datagrams. All datagrams from one client address and port form a flow, which goes to
 * one endpoint.
 */
export async function listenUdp(
  type: dgram.SocketType,
  target: object,
  balancer: Balancer,
  clock: Clock,
  counts: Counts,
): Promise<Listening> {
  const server = target instanceof dgram.Socket ? target : dgram.createSocket(type);
  if (server !== target) await Promise.all([once(server, "listening"), server.bind(target)]);
  server.setRecvBufferSize(1 << 20);

  const flows = new UdpFlows(server, balancer, clock, counts);
  server.on("error", () => {});
  server.on("message", (data, from) => flows.deliver(data, from));
  return {
    changed: () => flows.dropStale(),
    close() {
      flows.close();
      server.close();
    },
  };
}

/**
 * Owns the flows of one listener. Invariant: the map is ordered by the clients' last datagrams,
 * oldest first.
 */
class UdpFlows {
  private readonly flows = new Map<string, Flow>();
  private readonly server: dgram.Socket;
  private readonly balancer: Balancer;
  private readonly clock: Clock;
  private readonly counts: Counts;
  private readonly sweeper: Timer;
  private closed = false;

  constructor(server: dgram.Socket, balancer: Balancer, clock: Clock, counts: Counts) {
    this.server = server;
    this.balancer = balancer;
    this.clock = clock;
    this.counts = counts;
    this.sweeper = clock.setInterval(() => this.sweep(), SWEEP_MS);
  }

  deliver(data: Buffer, from: dgram.RemoteInfo): void {
    // A raw socket can send from port 0, but `send` throws for that destination.
    if (from.port === 0) return;
    const key = `${from.address} ${from.port}`;
    let flow = this.flows.get(key);
    if (flow) {
      this.flows.delete(key);
    } else {
      flow = this.open(key, from);
    }
    if (!flow || flow.closed) return;
    this.used(flow);
    this.flows.set(key, flow);
    if (!flow.waiting) {
      flow.socket.send(data);
    } else if (flow.waiting.length < WAITING_LIMIT) {
      flow.waiting.push(data);
    }
  }

  private used(flow: Flow): void {
    flow.usedMs = this.clock.monotonic();
    flow.count++;
  }

  /**
   * Drops the flows whose endpoint was removed or is no longer serving. The client's next datagram
   * goes to another endpoint.
   */
  dropStale(): void {
    for (const [key, flow] of this.flows) {
      if (!this.balancer.keepsClients(flow.backend)) this.drop(key, flow);
    }
  }

  close(): void {
    this.closed = true;
    this.sweeper.cancel();
    for (const [key, flow] of this.flows) this.drop(key, flow);
  }

  private open(key: string, from: dgram.RemoteInfo): Flow | undefined {
    const backend = this.balancer.candidates(from.address)[0];
    if (backend === undefined) return undefined;

    const { host } = splitHostPort(backend);
    const socket = dgram.createSocket({
      type: net.isIPv6(host) ? "udp6" : "udp4",
      lookup: literal,
    });

    const connection = this.balancer.opened(() => from.address, backend);
    const flow: Flow = {
      backend,
      socket,
      waiting: [],
      connection,
      usedMs: 0,
      count: 0,
      closed: false,
    };
    flow.connection.abort = () => this.drop(key, flow);

    socket.on("message", (reply) => {
      if (this.closed) return;
      this.used(flow);
      this.server.send(reply, from.port, from.address);
    });
    socket.on("error", (error: NodeJS.ErrnoException) => {
      // Like a conntrack entry, a flow outlives ICMP errors such as "port unreachable".
      if (error.syscall === "recvmsg" && !this.balancer.retry) return;
      this.balancer.failed(backend);
      this.drop(key, flow);
    });

    this.balancer.source(from.address, backend, (address) => connect(flow, address));
    this.balancer.succeeded(from.address, backend);
    this.counts.flows++;
    if (this.flows.size >= FLOW_LIMIT) this.evictOldest();
    return flow;
  }

  private sweep(): void {
    const nowMs = this.clock.monotonic();
    for (const [key, flow] of this.flows) {
      const limitMs = flow.count < STREAM_DATAGRAMS ? FLOW_IDLE_MS : STREAM_IDLE_MS;
      if (nowMs - flow.usedMs >= limitMs) this.drop(key, flow);
    }
  }

  private evictOldest(): void {
    const [oldest] = this.flows;
    if (oldest) this.drop(...oldest);
  }

  private drop(key: string, flow: Flow): void {
    if (this.flows.get(key) === flow) this.flows.delete(key);
    flow.connection.onClosed();
    flow.closed = true;
    flow.socket.removeAllListeners("error").on("error", () => {});
    flow.socket.close();
  }
}

/**
 * Connects a flow's socket to its endpoint, from a local address if one is given, and flushes the
 * queued datagrams.
 */
function connect(flow: Flow, address: string | undefined): void {
  if (flow.closed) return;
  const { host, port } = splitHostPort(flow.backend);
  if (address) flow.socket.bind(0, address);
  if (flow.closed) return; // the address could not be bound
  flow.socket.connect(port, host);
  for (const data of flow.waiting ?? []) flow.socket.send(data);
  flow.waiting = undefined;
}

/** Resolves a host to itself, in place of a DNS lookup, since endpoints are always IP addresses. */
function literal(
  host: string,
  _options: unknown,
  callback: (error: null, address: string, family: number) => void,
): void {
  callback(null, host, net.isIPv6(host) ? 6 : 4);
}
