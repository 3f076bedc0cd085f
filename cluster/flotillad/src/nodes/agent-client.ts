import { type Clock, type Logger, sleep, type Timer, waitFor } from "@flotilla/base";
import type { Presence } from "@flotilla/control/nodes.ts";
import { acceptsConnections } from "@flotilla/process/unix-socket.ts";
import { Channel } from "@flotilla/rpc";
import { NodeAgentService, type NodeStatus } from "@flotilla/rpc/node";

/**
 * Without a heartbeat for this many ticks, an agent is silent. Counting ticks means that a stall of
 * this process doesn't count.
 */
const SILENT_TICKS = 4;
const TICK_MS = 1000;
const RECONNECT_MS = { idle: 250, awaited: 20 };

export interface AgentEvents {
  onStatus(status: NodeStatus): void;
  onDisconnect(): void;
}

/**
 * The connection to a node's agent. It watches the node's status, and reconnects until it is
 * closed.
 */
export class AgentClient {
  presence: Presence = "absent";
  /**
   * Resolves when the first status has arrived, or the agent has turned out to be absent or silent.
   */
  readonly settled: Promise<void>;
  private readonly socket: string;
  private readonly events: AgentEvents;
  private readonly deps: { clock: Clock; log: Logger };
  readonly channel: Channel;
  private readonly closed = new AbortController();
  private readonly ticker: Timer;
  private readonly settle: () => void;
  private watching: { fast: boolean; restart: AbortController } = {
    fast: false,
    restart: new AbortController(),
  };
  private ticks = 0;
  private sequence = 0;
  private waiters = 0;

  constructor(socket: string, events: AgentEvents, deps: { clock: Clock; log: Logger }) {
    this.socket = socket;
    this.events = events;
    this.deps = deps;
    this.channel = new Channel(`unix://${socket}`, { clock: deps.clock });
    const { promise, resolve } = Promise.withResolvers<void>();
    this.settled = promise;
    this.settle = resolve;
    this.ticker = deps.clock.setInterval(() => this.tick(), TICK_MS);
    void this.run();
  }

  /**
   * Reports a status that a call has returned, unless the watch has already delivered a later one.
   */
  accept(status: NodeStatus): void {
    if (status.sequence <= this.sequence) return;
    this.sequence = status.sequence;
    this.ticks = 0;
    this.presence = "responsive";
    this.events.onStatus(status);
    this.settle();
  }

  /** Resolves to whether the agent is connected, as soon as it is or after the timeout. */
  async waitUntilPresent(timeoutMs: number): Promise<boolean> {
    const { clock } = this.deps;
    const polling = { timeoutMs, intervalMs: RECONNECT_MS.awaited, signal: this.closed.signal };
    this.waiters++;
    await waitFor(clock, polling, () => this.presence !== "absent");
    this.waiters--;
    return this.presence !== "absent";
  }

  /** Chooses whether changes are reported within 100 ms, or within a second. */
  watchFast(fast: boolean): void {
    const before = this.watching;
    if (before.fast === fast) return;
    this.watching = { fast, restart: new AbortController() };
    before.restart.abort();
  }

  close(): void {
    this.closed.abort();
    this.watching.restart.abort();
    this.ticker.cancel();
    this.channel.close();
    this.settle();
  }

  private tick(): void {
    if (++this.ticks <= SILENT_TICKS) return;
    this.settle();
    if (this.presence === "responsive") this.presence = "silent";
  }

  private async run(): Promise<void> {
    const { clock } = this.deps;
    while (!this.closed.signal.aborted) {
      const { fast, restart } = this.watching;
      // This check is much cheaper than a failed call.
      if (await acceptsConnections(this.socket)) {
        // The kernel also accepts connections for a frozen process.
        if (this.presence === "absent") this.ticks = 0;
        await this.watch(fast, restart.signal);
      }
      if (restart.signal.aborted) continue;
      this.sequence = 0;
      if (this.presence !== "absent") {
        this.presence = "absent";
        this.events.onDisconnect();
      }
      this.settle();
      await sleep(
        clock,
        this.waiters > 0 ? RECONNECT_MS.awaited : RECONNECT_MS.idle,
        this.closed.signal,
      );
    }
  }

  private async watch(fast: boolean, signal: AbortSignal): Promise<void> {
    try {
      for await (const status of this.channel.replies(
        NodeAgentService.watch,
        { fast },
        { signal },
      )) {
        this.accept(status);
      }
    } catch (error) {
      if (!signal.aborted) this.deps.log.info("lost the connection to the node's agent", { error });
    }
  }
}
