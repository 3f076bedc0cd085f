import type { Clock } from "@flotilla/base";
import type { KvInput, KvOutput, Operation, WatchStream } from "./checks/index.ts";

/**
 * The operations and watch streams that etcd's clients observed. Times are milliseconds since the
 * recording started.
 */
export class Recording {
  readonly operations: Operation<KvInput, KvOutput>[] = [];
  readonly streams: WatchStream[] = [];
  private readonly clock: Pick<Clock, "monotonic">;
  /** The time when the recording began, on the monotonic clock. */
  readonly fromMs: number;

  constructor(clock: Pick<Clock, "monotonic">) {
    this.clock = clock;
    this.fromMs = clock.monotonic();
  }

  nowMs(): number {
    return this.clock.monotonic() - this.fromMs;
  }

  /**
   * Runs and records one operation.
   * @throws the error of `run`. It is unknown then whether the operation took effect
   */
  async operate(client: string, input: KvInput, run: () => Promise<KvOutput>): Promise<KvOutput> {
    const call = this.nowMs();
    try {
      const output = await run();
      this.operations.push({ client, call, return: this.nowMs(), input, output });
      return output;
    } catch (error) {
      this.operations.push({
        client,
        call,
        return: Number.POSITIVE_INFINITY,
        input,
        output: undefined,
      });
      throw error;
    }
  }
}
