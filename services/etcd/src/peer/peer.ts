import type { Clock, Logger, Timer } from "@flotilla/base";
import type { Message } from "@flotilla/raft";
import type { TlsOptions } from "@flotilla/rpc";
import { hotPathDial } from "@flotilla/rpc";
import type { Connection, OpenStream } from "@flotilla/rpc/transport";
import { FRAME_HEADER_BYTES, sealFrame, Writer } from "@flotilla/rpc/transport";
import { isExpulsion } from "../errors.ts";
import { Traffic } from "../metrics/traffic.ts";
import { sizeOf, writeBatch } from "./codec.ts";
import { SendMemory } from "./send-memory.ts";

/** If more than this waits for one member, new messages are dropped until it has caught up. Raft sends again what matters. */
const QUEUED_BYTES_MAX = 64 << 20;
const RETRY_MS_FIRST = 15;
const RETRY_MS_MAX = 250;
/** If a connection lasted less than this, it counts as failed, and the next attempt has to wait. */
const STEADY_MS = 200;
/**
 * If a member's machine vanishes, its connections aren't closed, and TCP would keep trying for minutes. So a connection is closed
 * when it has been silent for too long.
 */
const PING_EVERY_MS = 2000;
const SILENT_MS_MAX = 4500;
const CONNECT_MS_MAX = 1000;
/** When the member has just connected to this one, a connection to it that was silent or pending this long is replaced. */
const STALE_MS = 2500;
const PENDING_MS = 50;

/**
 * The headers by which a member introduces itself when it opens an Exchange stream: the cluster's id, its own id, its peer URLs
 * and the id of its data directory.
 */
export const PEER_HEADERS = {
  cluster: "flotilla-cluster-id",
  member: "flotilla-member-id",
  urls: "flotilla-peer-urls",
  data: "flotilla-data-id",
} as const;
export const PEER_PATH = "/flotilla.raft.v1.Peer";

export interface PeerEvents {
  up(): void;
  /**
   * The connection has ended or could not be made. `refused` is true if nothing listens there, which means that the process has
   * ended.
   */
  down(refused: boolean): void;
  /** Called when another member says that this one has been removed from the cluster. */
  expelled(): void;
}

type State =
  | { kind: "connecting"; connection: Connection; since_ms: number }
  | { kind: "up"; connection: Connection; stream: OpenStream; since_ms: number; heard_ms: number }
  | { kind: "waiting"; timer: Timer }
  | { kind: "closed" };

/**
 * The connection to one other member, with one Exchange stream. It reconnects forever. Messages that cannot be sent at once are
 * dropped, because Raft repeats those that matter.
 */
export class Peer {
  private state: State;
  private retry_ms = RETRY_MS_FIRST;
  private readonly urls: readonly string[];
  private next = 0;
  private readonly options: PeerOptions;
  /** Checks the current state: an open connection every two seconds, and one that isn't open yet when its time is over. */
  private check: Timer | undefined;
  private readonly memory = new SendMemory();
  readonly traffic = new Traffic();

  constructor(urls: readonly string[], options: PeerOptions) {
    this.urls = urls;
    this.options = options;
    this.state = { kind: "closed" };
    this.connect();
  }

  get isUp(): boolean {
    return this.state.kind === "up";
  }

  /** The open connection, which other calls to the same member share. */
  get connection() {
    return this.state.kind === "up" ? this.state.connection : undefined;
  }

  /** Returns false if the messages were dropped. */
  send(messages: readonly Message[]): boolean {
    if (this.state.kind !== "up" || this.state.stream.waiting_bytes > QUEUED_BYTES_MAX) {
      this.traffic.failures++;
      return false;
    }
    const memory = this.memory.take(sizeOf(messages) + FRAME_HEADER_BYTES);
    const w = new Writer(0, FRAME_HEADER_BYTES, memory);
    writeBatch(w, messages);
    const framed = sealFrame(w.finish());
    this.traffic.sent_bytes += framed.length;
    this.state.stream.write(framed, false, () => this.memory.giveBack(memory));
    return true;
  }

  close(): void {
    this.check?.cancel();
    const { state } = this;
    this.state = { kind: "closed" };
    if (state.kind === "waiting") state.timer.cancel();
    else if (state.kind !== "closed") state.connection.close();
  }

  /** Called when the member has just connected to this one. It is reachable, so a new connection is made without waiting. */
  nudge(): void {
    const { state } = this;
    const now_ms = this.options.clock.monotonic();
    if (state.kind === "waiting") {
      state.timer.cancel();
      this.connect();
    } else if (state.kind === "connecting" && now_ms - state.since_ms > PENDING_MS) {
      this.retry_ms = 1;
      state.connection.close();
    } else if (state.kind === "up" && now_ms - state.heard_ms > STALE_MS) state.connection.close();
  }

  private checkIn(delay_ms: number): void {
    this.check?.cancel();
    this.check = this.options.clock.setTimeout(() => this.look(), delay_ms);
  }

  private look(): void {
    const { state } = this;
    const now_ms = this.options.clock.monotonic();
    if (state.kind === "connecting") return state.connection.close();
    if (state.kind !== "up") return;
    this.checkIn(PING_EVERY_MS);
    if (now_ms - state.heard_ms > SILENT_MS_MAX) return state.connection.close();
    state.connection.ping(() => {
      state.heard_ms = this.options.clock.monotonic();
      this.traffic.roundTrip.observe((state.heard_ms - now_ms) / 1000);
    });
  }

  private connect(): void {
    const url = this.urls[this.next++ % this.urls.length]!;
    const connection: Connection = hotPathDial(url, this.options.tls(), {
      up: () => this.opened(connection),
      ended: (error) => this.ended(connection, error),
    });
    this.state = { kind: "connecting", connection, since_ms: this.options.clock.monotonic() };
    this.checkIn(CONNECT_MS_MAX);
  }

  private opened(connection: Connection): void {
    if (this.state.kind !== "connecting" || this.state.connection !== connection) return connection.close();
    const stream = connection.call(
      { path: `${PEER_PATH}/Exchange`, metadata: this.options.headers },
      {
        message() {},
        ended: (error) => {
          if (error) this.options.log.debug("peer stream ended", { error: error.message });
          if (error && isExpulsion(error)) {
            this.options.log.error("peer refuses this member for good", { error });
            this.options.events.expelled();
          }
          connection.close();
        },
      },
    );
    const now_ms = this.options.clock.monotonic();
    this.state = { kind: "up", connection, stream, since_ms: now_ms, heard_ms: now_ms };
    this.checkIn(PING_EVERY_MS);
    this.options.events.up();
  }

  private ended(connection: Connection, error: Error): void {
    connection.close();
    const { state } = this;
    if ((state.kind !== "connecting" && state.kind !== "up") || state.connection !== connection) return;
    const refused = state.kind === "connecting" && (error.cause as NodeJS.ErrnoException | undefined)?.code === "ECONNREFUSED";
    this.options.events.down(refused);
    // If the connection was up, the next attempt follows at once, because its result shows whether the process has ended.
    if (state.kind === "up" && this.options.clock.monotonic() - state.since_ms > STEADY_MS) {
      this.retry_ms = RETRY_MS_FIRST;
      return this.connect();
    }
    const timer = this.options.clock.setTimeout(() => this.connect(), this.retry_ms);
    this.state = { kind: "waiting", timer };
    this.retry_ms = Math.min(this.retry_ms * 2, RETRY_MS_MAX);
  }
}

export interface PeerOptions {
  readonly clock: Clock;
  readonly log: Logger;
  /** Called for each new connection, because certificates may change. */
  readonly tls: () => TlsOptions | undefined;
  readonly headers: Record<string, string>;
  readonly events: PeerEvents;
}
