import { type Random, randomInt } from "@flotilla/base";
import { execute, OperationChooser } from "@flotilla/checkers";
import { EtcdClient } from "../testing/client.ts";
import type { Recorder } from "./recorder.ts";

export const PREFIX = "h/";

/** A call that takes longer than this is canceled, and counts as indeterminate. */
const MAX_CALL_MS = 2500;
const MAX_PAUSE_MS = 12;

export interface WorkloadOptions {
  readonly name: string;
  readonly urls: readonly string[];
  readonly random: Random;
  readonly recorder: Recorder;
  /** If true, reads may return old values, but are recorded as if they were linearizable. */
  readonly staleReads?: boolean;
}

/**
 * A client that runs one operation at a time on a random member. After a failure it chooses a
 * member again.
 */
export class Workload {
  private readonly options: WorkloadOptions;
  private client: EtcdClient;
  private readonly chooser: OperationChooser;

  constructor(options: WorkloadOptions) {
    this.options = options;
    this.chooser = new OperationChooser(options.name, PREFIX, options.random);
    this.client = this.connect();
  }

  async run(untilMs: number): Promise<void> {
    const { recorder, random } = this.options;
    while (recorder.nowMs() < untilMs) {
      await this.one();
      await new Promise((resolve) => setTimeout(resolve, random.next() * MAX_PAUSE_MS));
    }
    this.client.close();
  }

  private async one(): Promise<void> {
    const { recorder, name } = this.options;
    const input = this.chooser.choose(recorder.nowMs());
    const run = () => within(execute(this.client, input, this.options.staleReads), MAX_CALL_MS);
    const output = await recorder.operate(name, input, run).catch(() => undefined);
    if (output) return this.chooser.remember(input, output);
    this.client.close();
    this.client = this.connect();
    await new Promise((resolve) => setTimeout(resolve, 10));
  }

  private connect(): EtcdClient {
    const { urls, random } = this.options;
    return new EtcdClient(urls[randomInt(random, urls.length)]!);
  }
}

export async function within<T>(promise: Promise<T>, limitMs: number): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(reject, limitMs, new Error(`no response within ${limitMs} ms`));
  });
  try {
    return await Promise.race([promise, late]);
  } finally {
    clearTimeout(timer);
  }
}
