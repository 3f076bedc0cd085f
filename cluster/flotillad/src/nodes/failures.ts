import type { Clock } from "@flotilla/base";
import type { ComponentStatus } from "./machine.ts";

/** Reports that a component can't run, so that nobody goes on waiting for a cluster that will never be ready. */
export class ComponentFailure extends Error {
  override name = "ComponentFailure";
}

/** A component that has ended this often counts as failed. Fewer ends happen by chance on a busy machine. */
const ENDS_MAX = 3;
/** No component counts as failed before this time. At first a component may end several times, until those that it needs are there. */
const PATIENCE_MS = 4000;
/** Time between two looks at the components. Each look asks the container runtimes of all machines. */
const PERIOD_MS = 1000;

/**
 * On a busy machine, schedulers and controller managers may be too late to renew their lease. Then they end and start again, as upstream's.
 * Nothing is wrong with the cluster, so this doesn't count as a failure.
 */
const STARVED = /leaderelection lost$/;

/** Notices components that end again and again while a user waits for the cluster. */
export class FailureWatch {
  private readonly clock: Clock;
  private readonly components: () => Promise<readonly ComponentStatus[]>;
  private readonly lastWords: (component: ComponentStatus) => string | undefined;
  /** Number of restarts that each component had at the first look. It is lowered when a new pod counts from 0 again. */
  private readonly before = new Map<string, number>();
  private readonly begun_ms: number;
  private looked_ms = Number.NEGATIVE_INFINITY;

  constructor(
    clock: Clock,
    components: () => Promise<readonly ComponentStatus[]>,
    lastWords: (component: ComponentStatus) => string | undefined,
  ) {
    this.clock = clock;
    this.components = components;
    this.lastWords = lastWords;
    this.begun_ms = clock.monotonic();
  }

  /** @throws ComponentFailure that names the component and its last error */
  check = async (): Promise<void> => {
    if (this.clock.monotonic() - this.looked_ms < PERIOD_MS) return;
    this.looked_ms = this.clock.monotonic();
    const often = (await this.ends()).filter(({ ends }) => ends >= ENDS_MAX);
    const failing = often.map(({ status }) => ({ ...status, why: this.lastWords(status) })).find(({ why = "" }) => !STARVED.test(why));
    if (!failing || this.clock.monotonic() - this.begun_ms < PATIENCE_MS) return;
    const { component, machine, why } = failing;
    throw new ComponentFailure(
      `${component} on ${machine} keeps crashing${why ? `: ${why}` : ""}; see \`flotilla logs ${component}@${machine}\``,
    );
  };

  private async ends(): Promise<{ status: ComponentStatus; ends: number }[]> {
    return (await this.components()).map((status) => {
      // The container runtime has just started and may not have answered yet. Its first answer can have any number of restarts.
      const isUnknown = !this.before.has(status.name) && status.state === "exited" && status.restarts === 0;
      if (isUnknown) return { status, ends: 0 };
      const before = Math.min(this.before.get(status.name) ?? status.restarts, status.restarts);
      this.before.set(status.name, before);
      return { status, ends: status.restarts - before + (status.state === "exited" ? 1 : 0) };
    });
  }
}

/** Finds the last error in a component's log, which says why it ended. Returns undefined if there is none. */
export function lastError(log: string): string | undefined {
  for (const line of log.trimEnd().split("\n").reverse()) {
    const plain = /^(?:Error|flag provided but not defined): ?.*$/.exec(line)?.[0];
    if (plain) return plain;
    if (!line.startsWith("{")) continue;
    const entry = parseLine(line);
    if (entry?.level !== "error" && entry?.level !== "fatal") continue;
    const cause = typeof entry.error === "string" ? entry.error : entry.error?.message;
    return cause ? `${entry.msg}: ${cause}` : entry.msg;
  }
  return undefined;
}

interface LogEntry {
  level?: string;
  msg?: string;
  error?: string | { message?: string };
}

function parseLine(line: string): LogEntry | undefined {
  try {
    return JSON.parse(line) as LogEntry;
  } catch {
    return undefined; // the first or last line of an excerpt may be incomplete
  }
}
