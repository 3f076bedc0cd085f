import { type Random, randomInt } from "@flotilla/base";
import { execute, OperationChooser } from "@flotilla/checkers";
import { EtcdClient } from "../testing/client.ts";
import type { Recorder } from "./recorder.ts";

export const PREFIX = "h/";

/** A call that takes longer than this is canceled, and counts as indeterminate. */
const CALL_MS_MAX = 2500;
const PAUSE_MS_MAX = 12;

export interface WorkloadOptions {
  readonly name: string;
  readonly urls: readonly string[];
  readonly random: Random;
  readonly recorder: Recorder;
  /** If true, reads may return old values, but are recorded as if they were linearizable. */
  readonly staleReads?: boolean;
}

/** A client that runs one operation at a time on a random member. After a failure it chooses a member again. */
export class Workload {
  private readonly options: WorkloadOptions;
  private client: EtcdClient;
  private readonly chooser: OperationChooser;

  constructor(options: WorkloadOptions) {
    this.options = options;
    this.chooser = new OperationChooser(options.name, PREFIX, options.random);
    this.client = this.connect();
  }

  async run(until_ms: number): Promise<void> {
    const { recorder, random } = this.options;
    while (recorder.now_ms() < until_ms) {
      await this.one();
      await new Promise((resolve) => setTimeout(resolve, random.next() * PAUSE_MS_MAX));
    }
    this.client.close();
  }

  private async one(): Promise<void> {
    const { recorder, name } = this.options;
    const input = this.chooser.choose(recorder.now_ms());
    const run = () => within(execute(this.client, input, this.options.staleReads), CALL_MS_MAX);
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

export async function within<T>(promise: Promise<T>, limit_ms: number): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(reject, limit_ms, new Error(`no response within ${limit_ms} ms`));
  });
  try {
    return await Promise.race([promise, late]);
  } finally {
    clearTimeout(timer);
  }
}
