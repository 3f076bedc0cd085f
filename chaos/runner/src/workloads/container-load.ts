// A load that a program of the user generates in a pod: k6, or a command that is run again and again.
import { basename } from "node:path";
import { type Clock, errorMessage, Queue, raceTimeout, sleep } from "@flotilla/base";
import { durationToMs, type Load, WORKLOAD } from "@flotilla/chaos-experiment";
import type { Sample } from "../measure/samples.ts";
import { K6Reader } from "../watch/k6.ts";
import { boundedOutput, CheckError, MAX_OUTPUT_LENGTH } from "../watch/output.ts";
import { ClientPods, type ClientPodsDeps } from "./client-pods.ts";

/** k6 gives up on a request after a minute, unless the script says otherwise. */
const K6_SILENCE_MS = 90_000;
/** The exit codes of a script that has run to its end. With 99, it has missed a threshold. */
const K6_FINISHED = /^exit code (0|99)$/;
const RESTART_DELAY_MS = 1000;
const MAX_LINE_LENGTH = 1024 * 1024;
/** Runs its arguments once for each line of its input, and prints their exit code. */
const REPEAT = 'while read -r line; do "$@" </dev/null >&2; echo $?; done';

type Container = NonNullable<Load["container"]>;

function buildCommand({ k6, command = [] }: Container): string[] {
  if (!k6) return ["sh", "-c", REPEAT, "sh", ...command];
  const options = ["--quiet", "--no-usage-report", "--address=", "--out=json"];
  return ["k6", "run", ...options, `./${basename(k6)}`];
}

/** One process in the load's pod. */
interface Session {
  write(text: string): void;
  /** Resolves to its next line of output, or to undefined if that takes too long or it has ended. */
  readLine(timeoutMs: number): Promise<string | undefined>;
  /** How it has ended, such as "exit code 1". */
  end: string | undefined;
  /** The tail of its standard error. */
  log: string;
}

export class ContainerLoad {
  private readonly clock: Clock;
  private readonly load: Load;
  private readonly container: Container;
  private readonly pods: ClientPods;

  constructor(deps: ClientPodsDeps, experiment: string, load: Load, container: Container) {
    const { k6, files = [], ...fields } = container;
    const all = [...(k6 ? [k6] : []), ...files];
    const spec = WORKLOAD.parse({
      ...fields,
      name: load.name,
      clients: 1,
      command: buildCommand(container),
      ...(all.length > 0 && { files: all }),
    });
    this.clock = deps.clock;
    this.load = load;
    this.container = container;
    this.pods = new ClientPods(deps, experiment, spec);
  }

  /** Creates the pod, and waits until it runs. `delete` must be called even if that fails. */
  create(): Promise<void> {
    return this.pods.create(`flotilla-${this.load.name}-${this.clock.now().toString(36)}`);
  }

  delete(): Promise<void> {
    return this.pods.delete();
  }

  /** Runs the load until `signal` aborts. A process that ends or hangs is replaced. */
  async run(record: (sample: Sample) => void, signal: AbortSignal): Promise<void> {
    const { clock } = this;
    while (!signal.aborted) {
      const ended = new AbortController();
      try {
        const session = await this.spawn(AbortSignal.any([signal, ended.signal]));
        await (this.container.k6
          ? this.followK6(session, record)
          : this.repeatCommand(session, record, signal));
      } catch (error) {
        if (signal.aborted) return;
        const nowMs = clock.monotonic();
        const output = error instanceof CheckError ? error.output : undefined;
        record({ startMs: nowMs, endMs: nowMs, error: errorMessage(error), output });
        await sleep(clock, RESTART_DELAY_MS, signal);
      } finally {
        ended.abort();
      }
    }
  }

  /** @throws Error unless the script runs to its end, and sends requests */
  private async followK6(session: Session, record: (sample: Sample) => void): Promise<void> {
    const { clock } = this;
    const toMonotonic = (unixMs: number) => unixMs - clock.now() + clock.monotonic();
    const reader = new K6Reader(durationToMs(this.load.timeout), toMonotonic);

    let count = 0;
    let deadlineMs = clock.monotonic() + K6_SILENCE_MS;
    for (;;) {
      const line = await session.readLine(deadlineMs - clock.monotonic());
      if (line === undefined) break;
      const sample = reader.read(line);
      if (!sample) continue;
      record(sample);
      count++;
      deadlineMs = clock.monotonic() + K6_SILENCE_MS;
    }

    if (!session.end) throw new Error(`k6 finished no HTTP request in ${K6_SILENCE_MS / 1000} s`);
    if (!K6_FINISHED.test(session.end)) {
      throw new CheckError(`k6 ended with ${session.end}`, session.log);
    }
    if (count === 0) throw new CheckError("k6 sent no HTTP request", session.log);
  }

  /** Returns once a run of the command has taken too long. */
  private async repeatCommand(
    session: Session,
    record: (sample: Sample) => void,
    signal: AbortSignal,
  ): Promise<void> {
    const { clock, load } = this;
    const timeoutMs = durationToMs(load.timeout);
    for (;;) {
      const startMs = clock.monotonic();
      session.log = "";
      session.write("\n");
      const code = await session.readLine(timeoutMs);
      if (session.end) {
        throw new CheckError(`its shell ended with ${session.end}`, session.log);
      }

      const times = { startMs, endMs: clock.monotonic() };
      if (code === undefined) {
        return record({ ...times, error: `no response within ${timeoutMs} ms` });
      }
      // What it prints may have credentials, so that stays out of the error, which reports quote.
      const failure = { error: `exit code ${code}`, output: boundedOutput(session.log) };
      record({ ...times, ...(code === "0" ? { error: undefined } : failure) });
      await sleep(clock, Math.max(0, startMs + 1000 / load.perSecond - times.endMs), signal);
    }
  }

  /** Starts a process, which is hung up on when `signal` aborts. */
  private async spawn(signal: AbortSignal): Promise<Session> {
    const lines = new Queue<string>();
    let partial = "";
    const session: Session = {
      write: (text) => process.write(text),
      readLine: async (timeoutMs) =>
        (await raceTimeout(this.clock, Math.max(0, timeoutMs), lines.next()))?.value,
      end: undefined,
      log: "",
    };
    const closed = (reason: string) => {
      session.end ??= reason;
      lines.end();
    };

    const process = await this.pods.spawn(0, {
      stdout(text) {
        const parts = (partial + text).split("\n");
        partial = (parts.pop() ?? "").slice(0, MAX_LINE_LENGTH);
        if (!session.end) for (const line of parts) lines.push(line);
      },
      stderr(text) {
        session.log = (session.log + text).slice(-MAX_OUTPUT_LENGTH);
      },
      closed,
    });
    const hangUp = () => {
      closed("the end of the run");
      process.close();
    };
    if (signal.aborted) hangUp();
    signal.addEventListener("abort", hangUp, { once: true });
    return session;
  }
}
