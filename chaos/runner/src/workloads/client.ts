// One client of a workload: a process in a pod, which performs one operation at a time.
//
// The history is kept by the runner, on the runner's clock, so nothing that happens to a client's
// node can lose a record. Invariants:
// 1. An operation's start is taken before it is sent, and its end after the completion has arrived.
//    So the recorded period contains the real one, and latency on the way can hide an anomaly, but
//    never create one.
// 2. Every operation that was sent is recorded. Without a valid completion it is `info`, and the
//    process is never used again.
import { type Clock, errorMessage, Queue, raceTimeout, sleep } from "@flotilla/base";
import type { ClientOperation, Invocation, ModelName } from "@flotilla/checkers";
import { MAX_OUTPUT_LENGTH, OperationError, withLastLine } from "../watch/output.ts";
import {
  type Completion,
  completionFields,
  invocationLine,
  ProtocolError,
  parseCompletion,
  type Request,
} from "./protocol.ts";
import type { Replica } from "./replicas.ts";

/** An operation may take this much longer than its timeout before the process is replaced. */
const GRACE_MS = 10_000;
/**
 * The additional time for the first process to start. Its successors get twice as long as it has
 * needed, up to this.
 */
const MAX_STARTUP_MS = 45_000;
const RESTART_DELAY_MS = 1000;
/** The maximum length of a client's line, which is enough for a set with a million elements. */
const MAX_LINE_LENGTH = 16 * 1024 * 1024;
/**
 * Matches the exit of a client that has crashed. SIGKILL and SIGTERM come from outside, usually
 * from a fault.
 */
const CRASHED = /^exit code (?!137$|143$)/;

export interface ProcessOutput {
  stdout(text: string): void;
  stderr(text: string): void;
  /** Called when the process has exited, or the connection to it has broken. */
  closed(reason: string): void;
}

export interface ClientProcess {
  write(text: string): void;
  /** Closes the connection. The process may keep running. */
  close(): void;
}

export interface ClientOptions {
  name: string;
  model: ModelName;
  timeoutMs: number;
  /** @throws Error if no process could be started */
  spawn: (output: ProcessOutput) => Promise<ClientProcess>;
  record: (operation: ClientOperation) => void;
  onProtocolError: (error: ProtocolError) => void;
}

type ProcessEvent =
  { kind: "completion"; fields: Record<string, unknown> } | { kind: "closed"; reason: string };

interface Session {
  process: ClientProcess;
  events: Queue<ProcessEvent>;
}

export class WorkloadClient {
  readonly name: string;
  /** How a process of this client last exited by itself. */
  crash: string | undefined;
  private readonly clock: Clock;
  private readonly options: ClientOptions;
  private readonly closed = new AbortController();
  private session: Session | undefined;
  private index = 0;
  private restartAtMs = 0;
  private startupMs: number | undefined;
  /** The tail of what the current or last process has printed besides completions. */
  private log = "";

  constructor(clock: Clock, options: ClientOptions) {
    this.name = options.name;
    this.clock = clock;
    this.options = options;
  }

  /**
   * Performs and records an operation. Only one may be in progress.
   * @param replica whose own copy a final read must return
   * @throws OperationError unless it has succeeded, or is a compare-and-swap that has found another
   *   value
   */
  async perform(invocation: Invocation, replica?: Replica): Promise<ClientOperation> {
    if (replica && !replica.ip) throw new Error("its pod has no IP address");

    const { clock, options } = this;
    const { completion, invokedMs } = await this.send(invocation, replica);
    const operation = {
      client: options.name,
      ...invocation,
      ...(replica && { replica: replica.name }),
      ...completion,
      invokedMs,
      completedMs: clock.monotonic(),
    };
    options.record(operation);
    const { type, f, error } = operation;
    if (type === "ok" || (type === "fail" && f === "cas" && error === undefined)) return operation;
    throw new OperationError(
      `${f} ${type === "fail" ? "failed" : "has an unknown outcome"}${error ? `: ${error}` : ""}`,
      this.log,
    );
  }

  /**
   * Asks which server leads the data of a key, and records nothing. No operation may be in progress.
   * @throws Error if the client can't tell
   */
  async findLeader(key: string): Promise<string> {
    const { completion } = await this.send({ f: "leader", key, value: null });
    if (completion.type === "ok" && completion.node) return completion.node;
    throw new Error(completion.error ?? "the client named no server");
  }

  /** Drops the process. The next operation starts another one. */
  hangUp(): void {
    this.session?.process.close();
    this.session?.events.end();
    this.session = undefined;
  }

  /** Abandons the operation in progress, and refuses further ones. */
  close(): void {
    this.closed.abort();
    this.hangUp();
  }

  private async send(request: Request, replica?: Replica) {
    const { clock, options } = this;
    const isStarting = !this.session;
    const session = this.session ?? (await this.start());
    const invokedMs = clock.monotonic();
    session.process.write(invocationLine(++this.index, request, replica));
    const limitMs =
      options.timeoutMs + GRACE_MS + (isStarting ? (this.startupMs ?? MAX_STARTUP_MS) : 0);
    const completion = await this.awaitCompletion(request, session, limitMs, replica);
    if (this.session) {
      this.startupMs ??= Math.min(MAX_STARTUP_MS, Math.ceil(2 * (clock.monotonic() - invokedMs)));
    }
    return { completion, invokedMs };
  }

  private async start(): Promise<Session> {
    const { signal } = this.closed;
    await sleep(this.clock, Math.max(0, this.restartAtMs - this.clock.monotonic()), signal);
    signal.throwIfAborted();
    const events = new Queue<ProcessEvent>();
    this.log = "";
    try {
      const session = { events, process: await this.options.spawn(this.outputInto(events)) };
      this.session = session;
      if (signal.aborted) this.hangUp();
      signal.throwIfAborted();
      return session;
    } catch (error) {
      this.restartAtMs = this.clock.monotonic() + RESTART_DELAY_MS;
      throw new Error(`${this.options.name} can't be started: ${errorMessage(error)}`, {
        cause: error,
      });
    }
  }

  private outputInto(events: Queue<ProcessEvent>): ProcessOutput {
    let partial = "";
    const log = (text: string) => {
      this.log = (this.log + text).slice(-MAX_OUTPUT_LENGTH);
    };
    const closed = (reason: string) => {
      events.push({ kind: "closed", reason });
      events.end();
    };
    const stdout = (text: string) => {
      if (partial.length > MAX_LINE_LENGTH) {
        return closed(`it printed a line of more than ${MAX_LINE_LENGTH} characters`);
      }
      const [first = "", ...others] = text.split("\n");
      partial += first;
      for (const next of others) {
        const fields = completionFields(partial);
        if (fields) {
          events.push({ kind: "completion", fields });
        } else {
          log(`${partial}\n`);
        }
        partial = next;
      }
    };
    return { stdout, stderr: log, closed };
  }

  private async awaitCompletion(
    invocation: Request,
    { events }: Session,
    limitMs: number,
    replica?: Replica,
  ): Promise<Completion> {
    const { model, onProtocolError } = this.options;

    const abandon = (error: string): Completion => {
      this.hangUp();
      this.restartAtMs = this.clock.monotonic() + RESTART_DELAY_MS;
      return { type: "info", value: invocation.value, error };
    };

    const next = await raceTimeout(this.clock, limitMs, events.next());
    if (!next) {
      return abandon(
        withLastLine(`the client printed no completion within ${limitMs} ms`, this.log),
      );
    }
    if (next.done) return abandon("the client was stopped");
    if (next.value.kind === "closed") {
      const { reason } = next.value;
      if (CRASHED.test(reason)) {
        this.crash = withLastLine(`${this.name} crashed (${reason})`, this.log);
      }
      return abandon(withLastLine(`the client is gone (${reason})`, this.log));
    }

    try {
      return parseCompletion(next.value.fields, this.index, invocation, model, replica);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      onProtocolError(error);
      return abandon(error.message);
    }
  }
}
