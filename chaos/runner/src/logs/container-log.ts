// The log of one container during a run. It is read while it is written, because a fault may delete
// the pod or destroy the node's files.
//
// Logs are requested by the names of pod and container, so one ContainerLog spans restarts, and a
// StatefulSet's replacement of its pod. Only one request is in progress at a time, and each skips
// what earlier ones have delivered.
import { type Clock, errorMessage, raceAbort, rfc3339, sleep } from "@flotilla/base";
import type { LogRequest, RequestDeps } from "../watch/attempt.ts";

const RETRY_MS = 2000;
/** The length after which a log is ignored. This bounds both memory and CPU time. */
const MAX_LOG_LENGTH = 2 * 1024 * 1024;

export interface LogLine {
  unixMs: number;
  text: string;
}

type Container = Pick<LogRequest, "namespace" | "pod" | "container">;

export class ContainerLog {
  readonly container: Container;
  readonly lines: LogLine[] = [];
  /** Whether the pod has been deleted. */
  isGone = false;
  private readonly deps: { clock: Clock; requests: Pick<RequestDeps, "streamLog"> };
  private readonly sinceMs: number;
  private remainingLength = MAX_LOG_LENGTH;
  /**
   * The timestamp of the last line, in nanoseconds with a fixed width, and how many lines have it.
   */
  private cursor = { timestamp: "", count: 0 };
  private instance: { id: string; hasUnreadPrevious: boolean; abort: AbortController } | undefined;
  private reading = Promise.resolve();
  private error: string | undefined;

  /** @param sinceMs the Unix time from which to read the log */
  constructor(deps: ContainerLog["deps"], container: Container, sinceMs: number) {
    this.deps = deps;
    this.container = container;
    this.sinceMs = sinceMs;
  }

  /** Returns why the log is incomplete, if it is known to be. */
  get problem(): string | undefined {
    return this.remainingLength <= 0
      ? `only the first ${MAX_LOG_LENGTH / 1024 / 1024} MiB were read`
      : this.error;
  }

  /**
   * Follows this instance of the container. The stream of the one before may never end, if its node
   * has lost power.
   */
  follow(id: string, restartCount: number): void {
    this.isGone = false;
    if (id === this.instance?.id) return;
    this.instance?.abort.abort();
    this.instance = { id, hasUnreadPrevious: restartCount > 0, abort: new AbortController() };
    const { signal } = this.instance.abort;
    this.reading = this.reading.then(async () => {
      while (!signal.aborted && !(await this.read(signal, { follow: true })) && !this.isGone) {
        await sleep(this.deps.clock, RETRY_MS, signal);
      }
    });
  }

  /** Stops following, and reads what a stalled stream has held back, until `signal` aborts. */
  async stop(signal: AbortSignal): Promise<void> {
    this.instance?.abort.abort();
    await this.reading;
    if (this.isGone || signal.aborted) return;
    if (!(await this.read(signal, { follow: false })) && signal.aborted) {
      this.error ??= "its node didn't respond at the end of the run";
    }
  }

  /** Resolves to whether the log has ended. */
  private async read(signal: AbortSignal, { follow }: { follow: boolean }): Promise<boolean> {
    const { instance } = this;
    try {
      if (instance?.hasUnreadPrevious) {
        // The kubelet may have removed that container, which must not keep us from reading the
        // current one.
        await Promise.allSettled([this.request({ previous: true, follow: false }, signal)]);
      }
      await this.request({ previous: false, follow }, signal, () => {
        if (instance) instance.hasUnreadPrevious = false;
      });
      this.error = undefined;
      return true;
    } catch (error) {
      if (!signal.aborted) this.error = errorMessage(error);
      return false;
    }
  }

  private async request(
    options: Pick<LogRequest, "previous" | "follow">,
    signal: AbortSignal,
    onResponse = () => {},
  ): Promise<void> {
    if (this.remainingLength <= 0) return;

    const sinceTime = rfc3339(this.lines.at(-1)?.unixMs ?? this.sinceMs);
    const chunks = await raceAbort(
      signal,
      this.deps.requests.streamLog({ ...this.container, ...options, sinceTime }, signal),
    );
    onResponse();

    const decoder = new TextDecoder();
    let known: ContainerLog["cursor"] | undefined = { ...this.cursor };
    let partial = "";
    for await (const chunk of chunks) {
      const [first = "", ...others] = decoder.decode(chunk, { stream: true }).split("\n");
      partial += first;
      for (const next of others) {
        const timestamp = partial.slice(0, Math.max(0, partial.indexOf(" ")));
        const isKnown: boolean =
          known !== undefined &&
          (timestamp < known.timestamp || (timestamp === known.timestamp && known.count-- > 0));
        if (!isKnown) {
          known = undefined;
          this.add(timestamp, partial.slice(timestamp.length + 1));
        }
        partial = next;
      }

      this.remainingLength -= chunk.length;
      if (this.remainingLength <= 0) return;
    }
  }

  private add(timestamp: string, text: string): void {
    const unixMs = Date.parse(timestamp);
    // The kubelet reports its own errors in the stream, without a timestamp.
    if (Number.isNaN(unixMs)) return;
    this.cursor = {
      timestamp,
      count: timestamp === this.cursor.timestamp ? this.cursor.count + 1 : 1,
    };
    if (unixMs >= this.sinceMs && text.trim()) this.lines.push({ unixMs, text });
  }
}
