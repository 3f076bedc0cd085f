import type { Clock } from "@flotilla/base";
import type { ComponentStatus } from "./node-handle.ts";

/**
 * Thrown when a component can't run, so the cluster will never become ready and waiting should
 * stop.
 */
export class ComponentFailedError extends Error {
  override name = "ComponentFailedError";
}

/**
 * A component that has exited this often counts as failed. Fewer exits happen by chance on a loaded
 * host.
 */
const MAX_EXITS = 3;
/**
 * No component counts as failed during this period. At startup it may exit several times until its
 * dependencies are up.
 */
const STARTUP_GRACE_MS = 4000;
/** Minimum interval between checks. Each check queries the container runtimes of all nodes. */
const PERIOD_MS = 1000;

/**
 * Matches the last error of a component that has lost its lease. On a loaded host, the scheduler
 * and the controller manager may fail to renew their lease in time. They then exit and restart, as
 * upstream's do. The cluster is healthy, so this doesn't count as a failure.
 */
const LEASE_LOST = /leaderelection lost"?$/i;

/** Detects crash-looping components while a user waits for the cluster. */
export class CrashLoopDetector {
  private readonly clock: Clock;
  private readonly components: () => Promise<readonly ComponentStatus[]>;
  private readonly findLastError: (component: ComponentStatus) => string | undefined;
  /**
   * Each component's restart count at the first check. It is lowered when a new pod resets the
   * count.
   */
  private readonly before = new Map<string, number>();
  /** Each component's restart count at the latest check. */
  private readonly latest = new Map<string, number>();
  private readonly startedMs: number;
  private checkedMs = Number.NEGATIVE_INFINITY;

  constructor(
    clock: Clock,
    components: () => Promise<readonly ComponentStatus[]>,
    findLastError: (component: ComponentStatus) => string | undefined,
  ) {
    this.clock = clock;
    this.components = components;
    this.findLastError = findLastError;
    this.startedMs = clock.monotonic();
  }

  /**
   * Checks that no component is in a crash loop.
   * @throws ComponentFailedError that names the component and its last error
   */
  check = async (): Promise<void> => {
    if (this.clock.monotonic() - this.checkedMs < PERIOD_MS) return;
    this.checkedMs = this.clock.monotonic();
    const looping = (await this.countExits()).filter(({ exits }) => exits >= MAX_EXITS);
    const failing = looping
      .map(({ status }) => ({ ...status, why: this.findLastError(status) }))
      .find(({ why = "" }) => !LEASE_LOST.test(why));
    if (!failing || this.clock.monotonic() - this.startedMs < STARTUP_GRACE_MS) return;
    const { component, node, why } = failing;
    throw new ComponentFailedError(
      `${component} on ${node} keeps crashing${why ? `: ${why}` : ""}; see \`flotilla logs ${component}@${node}\``,
    );
  };

  private async countExits(): Promise<{ status: ComponentStatus; exits: number }[]> {
    return (await this.components()).map((status) => {
      // The container runtime has just started and may not have responded yet. Its first response
      // can have any restart count.
      const isUnknown =
        !this.before.has(status.name) && status.state === "exited" && status.restarts === 0;
      if (isUnknown) return { status, exits: 0 };

      // No container restarts this often between two checks. A restored pod has brought its count.
      const jump = status.restarts - (this.latest.get(status.name) ?? status.restarts);
      if (jump >= MAX_EXITS) this.before.delete(status.name);
      this.latest.set(status.name, status.restarts);

      const before = Math.min(this.before.get(status.name) ?? status.restarts, status.restarts);
      this.before.set(status.name, before);
      return { status, exits: status.restarts - before + (status.state === "exited" ? 1 : 0) };
    });
  }
}

/** Returns the last error in a component's log, or undefined if there is none. */
export function lastError(log: string): string | undefined {
  for (const line of log.trimEnd().split("\n").reverse()) {
    const plain = /^(?:Error|flag provided but not defined): ?.*$/.exec(line)?.[0];
    if (plain) return plain;
    const klog = /^[EF]\d{4} [^\]]*\] (.*)$/.exec(line)?.[1];
    if (klog) return klog;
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
