import { type Clock, errorMessage, type Logger, sleep, waitFor } from "@flotilla/base";
import type { WatchResponse, WatchStream } from "../checks/index.ts";
import type { Recording } from "../recording.ts";
import type { MemberClient } from "./member-client.ts";
import { watch } from "./operate.ts";

const RETRY_MS = 50;
const POLL_INTERVAL_MS = 25;
/**
 * A stream that is idle this long may belong to a paused or partitioned member, so it is reopened
 * on another member.
 */
const MAX_SILENT_MS = 3000;

export interface EtcdWatcherOptions {
  readonly name: string;
  /** The range of keys to watch. */
  readonly key: string;
  readonly end: string;
  /** The first revision to watch. */
  readonly start: number;
  /** Connects to a member. `attempt` starts at `first` and increases with each reconnect. */
  readonly connect: (attempt: number) => MemberClient;
  readonly first: number;
  /** Logs the errors that cause a reconnect. */
  readonly log?: Logger;
}

/**
 * Watches a key range in etcd without gaps, resuming on a new stream whenever one closes. Each
 * stream is recorded separately.
 */
export class EtcdWatcher {
  /** The newest revision that the watcher has received. */
  shown = 0;
  private readonly options: EtcdWatcherOptions;
  private readonly clock: Clock;
  private readonly recording: Recording;
  private readonly streams: WatchStream[] = [];
  private readonly stopped = new AbortController();
  private next: number;

  constructor(clock: Clock, recording: Recording, options: EtcdWatcherOptions) {
    this.clock = clock;
    this.recording = recording;
    this.options = options;
    this.next = options.start;
  }

  /** Resolves after `stop` or `reach`. */
  async run(): Promise<void> {
    const { connect, first, name, log } = this.options;
    for (let attempt = first; !this.stopped.signal.aborted; attempt++) {
      const client = connect(attempt);
      // Member failures are injected on purpose. Any missed events are detected when the streams
      // are validated.
      await this.watchOnce(client).catch((error) =>
        log?.debug("watch failed", { name, error: errorMessage(error) }),
      );
      client.close();
      await sleep(this.clock, RETRY_MS, this.stopped.signal);
    }
  }

  /**
   * Waits until the watcher has received everything up to `revision`, and stops it. After a
   * timeout, the later check reports what is missing.
   */
  async waitForRevision(revision: number, limitMs: number): Promise<void> {
    const polling = { timeoutMs: limitMs, intervalMs: POLL_INTERVAL_MS };
    await waitFor(this.clock, polling, () => this.shown >= revision);
    this.stop();
    Object.assign(this.streams.at(-1) ?? {}, { until: revision } satisfies Partial<WatchStream>);
  }

  stop(): void {
    this.stopped.abort();
  }

  private async watchOnce(client: MemberClient): Promise<void> {
    const { name, key, end } = this.options;
    const { clock } = this;

    const responses: WatchResponse[] = [];
    const range = { key, end, start: this.next };
    const stream: WatchStream = { name: `${name}/${this.streams.length}`, ...range, responses };
    this.streams.push(stream);
    this.recording.streams.push(stream);

    let lastResponseMs = clock.monotonic();
    let closed = false;
    const watching = await watch(client, range, (response) => {
      if (closed) return;
      lastResponseMs = clock.monotonic();
      responses.push(response);
      const last = response.events.at(-1)?.mod;
      if (last === undefined) return;
      this.shown = Math.max(this.shown, last);
      this.next = last + 1;
    });
    void watching.ended.then(() => {
      closed = true;
    });

    while (
      !closed &&
      !this.stopped.signal.aborted &&
      clock.monotonic() - lastResponseMs < MAX_SILENT_MS
    ) {
      await sleep(clock, POLL_INTERVAL_MS, this.stopped.signal);
    }
    closed = true;
  }
}
