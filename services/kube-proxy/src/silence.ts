import type { Clock, Logger, Timer } from "@flotilla/base";
import type { ConnectionMonitor, MonitoredConnection } from "@flotilla/forwarding";
import { getTcpInfo, setDropIncoming, setSocketOption, type TcpInfo } from "@flotilla/linux/tcp.ts";

/**
 * The maximum rate of keepalive probes. With more connections than this, probes and checks are less
 * frequent, which bounds their cost.
 */
const PROBES_PER_SECOND = 1000;
/**
 * The number of unanswered keepalive probes that close a connection. It is Linux's maximum, so that
 * a connection outlasts a pause of this process.
 */
const MAX_PROBES = 127;
/**
 * How long a peer may be silent. This is as long as Linux retransmits with the default
 * `tcp_retries2`.
 */
const MAX_SILENCE_MS = 925_000;
const MIN_SILENCE_MS = 1500;

type State = { at: "new" } | { at: "probing" } | { at: "silent"; hasPendingData: boolean };

/**
 * Returns whether a connection's peer has stopped responding. A single lost packet, or a slow link,
 * is not silence.
 */
const isSilent = ({ unanswered, sinceLastAckMs, roundTripMs }: TcpInfo): boolean =>
  unanswered >= 2 && sinceLastAckMs >= MIN_SILENCE_MS + 2 * roundTripMs;

/**
 * Passes the silence of an endpoint on to its client. Otherwise this node's kernel would
 * acknowledge the client's data and keepalive probes on behalf of a dead pod.
 *
 * Each connection to an endpoint sends keepalive probes. While they get no response, the client's
 * packets are dropped, so the client's own timeouts decide whether the connection survives. A
 * connection that ends before its first check costs no system call.
 */
export class SilenceMonitor implements ConnectionMonitor {
  private readonly deps: { clock: Clock; log: Logger };
  private readonly connections = new Map<MonitoredConnection, State>();
  private timer: Timer | undefined;
  private hasWarned = false;

  constructor(deps: { clock: Clock; log: Logger }) {
    this.deps = deps;
  }

  add(connection: MonitoredConnection): void {
    this.connections.set(connection, { at: "new" });
    this.scheduleCheck();
  }

  remove(connection: MonitoredConnection): void {
    const state = this.connections.get(connection);
    this.connections.delete(connection);
    if (state?.at !== "silent") return;

    try {
      setSilent(connection, false);
      // Only our own probes have found out that the connection is lost, so the client must not
      // learn it before it sends something. A socket in repair mode closes without a packet.
      if (!state.hasPendingData && isSilent(getTcpInfo(connection.backend.fd))) {
        setSocketOption(connection.client.fd, "TCP_REPAIR", 1);
      }
    } catch (error) {
      this.warnOnce(error);
    }
  }

  private get probeIntervalSeconds(): number {
    return Math.ceil(this.connections.size / PROBES_PER_SECOND);
  }

  private scheduleCheck(): void {
    if (this.timer || this.connections.size === 0) return;
    const delayMs = (this.probeIntervalSeconds * 1000) / 2;
    this.timer = this.deps.clock.setTimeout(() => this.checkAll(), delayMs);
  }

  private checkAll(): void {
    for (const [connection, state] of this.connections) {
      try {
        if (state.at === "new") {
          this.startProbing(connection);
        } else {
          this.check(connection, state);
        }
      } catch (error) {
        this.warnOnce(error);
      }
    }

    this.timer = undefined;
    this.scheduleCheck();
  }

  private startProbing(connection: MonitoredConnection): void {
    const { fd } = connection.backend;
    setSocketOption(fd, "SO_KEEPALIVE", 1);
    setSocketOption(fd, "TCP_KEEPCNT", MAX_PROBES);
    setSocketOption(fd, "TCP_KEEPINTVL", this.probeIntervalSeconds);
    setSocketOption(fd, "TCP_KEEPIDLE", this.probeIntervalSeconds);
    this.connections.set(connection, { at: "probing" });
  }

  private check(connection: MonitoredConnection, state: State): void {
    const info = getTcpInfo(connection.backend.fd);
    if (!isSilent(info)) {
      if (state.at !== "silent") return;
      setSilent(connection, false);
      this.connections.set(connection, { at: "probing" });
    } else if (info.isClosed) {
      // The relay doesn't notice this while it isn't reading, as after a half-close.
      connection.abort();
    } else {
      this.connections.set(connection, { at: "silent", hasPendingData: info.hasPendingData });
      if (state.at !== "silent") setSilent(connection, true);
    }
  }

  /**
   * Logs the first failure to use a socket option. Sandboxed kernels may lack a socket option.
   * Connections must work there nevertheless.
   */
  private warnOnce(error: unknown): void {
    if (!this.hasWarned) {
      this.deps.log.warn("could not pass an endpoint's silence on to its client", { error });
    }
    this.hasWarned = true;
  }
}

function setSilent({ client, backend }: MonitoredConnection, silent: boolean): void {
  setDropIncoming(client.fd, silent);
  // The responses to our probes of the client would be dropped, too.
  setSocketOption(client.fd, "SO_KEEPALIVE", silent ? 0 : 1);
  // It overrides the number of probes. If always set, it would also limit how long a live endpoint
  // may refrain from reading.
  setSocketOption(backend.fd, "TCP_USER_TIMEOUT", silent ? MAX_SILENCE_MS : 0);
}
