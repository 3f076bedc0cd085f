import { apiError, MANDATORY_LEVELS, MANDATORY_SCHEMAS } from "@flotilla/api";
import type { Clock } from "@flotilla/base";
import type { Call } from "../request/call.ts";
import type { Reply } from "../request/reply.ts";
import { isLongRunning } from "../request/request-info.ts";
import { resourcePrefix } from "../storage/keys.ts";
import type { WatchCache } from "../storage/watch-cache.ts";
import { getDistinguisher, matchesSchema } from "./classify.ts";
import { SUGGESTED_LEVELS, SUGGESTED_SCHEMAS } from "./defaults.ts";
import type { FlowSchema, PriorityLevelConfiguration } from "./objects.ts";
import {
  type Done,
  type LevelLimits,
  PriorityLevel,
  type Queue,
  type Rejection,
  type Waiting,
} from "./priority-level.ts";
import { byUtilization, mayRun } from "./seats.ts";
import { computeSeats } from "./work-estimator.ts";

export interface FlowControllerDeps {
  clock: Clock;
  flowSchemas: WatchCache;
  priorityLevels: WatchCache;
  /**
   * Returns how many objects the requested resource has. This determines how many seats a list
   * takes.
   */
  countObjects(call: Call): number;
}

export interface FairnessConfig {
  /**
   * Seats of the whole server: the sum of --max-requests-inflight and
   * --max-mutating-requests-inflight.
   */
  seats: number;
  /** A request that waits longer is rejected. */
  waitMaxMs: number;
}

const CATCH_ALL = "catch-all";

/**
 * The stored objects in the form that classifying a request needs. It is computed again only if an
 * object changes.
 */
interface ResolvedConfig {
  version: string;
  schemas: FlowSchema[];
  uids: Map<string, string>;
}

/** Counts the requests of an exempt level, which never wait. */
export interface ExemptLevel {
  running: number;
  dispatched: number;
}

/**
 * API priority and fairness (KEP-1040). A flow schema assigns each request to a priority level and
 * a flow. Each level has its own seats, and the flows within a level take turns:
 *
 *   request ──flow schema──► level ──flow──► one of its queues ──free seat──► runs
 *
 * A client that sends too many requests fills only the few queues of its flow, so most other flows
 * still have a free queue.
 */
export class FlowController {
  private readonly deps: FlowControllerDeps;
  private readonly config: FairnessConfig;
  readonly levels = new Map<string, PriorityLevel>();
  readonly exempt = new Map<string, ExemptLevel>();
  private resolved: ResolvedConfig = { version: "", schemas: [], uids: new Map() };

  constructor(deps: FlowControllerDeps, config: FairnessConfig) {
    this.deps = deps;
    this.config = config;
  }

  /**
   * Runs `handler` when the request has its seats.
   * @throws ApiError TooManyRequests
   */
  run(call: Call, handler: () => Promise<Reply>): Promise<Reply> {
    // Long-running requests are not limited, except for the beginning of a watch: it sends as many
    // objects as a list.
    if (isLongRunning(call) && call.info.verb !== "watch") return handler();
    this.refresh();
    const schema = this.classify(call);
    const levelName = schema.spec.priorityLevelConfiguration.name;
    this.setResponseHeaders(call, schema, levelName);
    const exempt = this.exempt.get(levelName);
    return exempt ? runExempt(exempt, handler) : this.runLimited(call, schema, levelName, handler);
  }

  private async runLimited(
    call: Call,
    schema: FlowSchema,
    levelName: string,
    handler: () => Promise<Reply>,
  ): Promise<Reply> {
    const level = this.levels.get(levelName) ?? this.levels.get(CATCH_ALL)!;
    const seats = computeSeats(call, () => this.deps.countObjects(call));
    const flow = {
      schema: schema.metadata.name,
      distinguisher: getDistinguisher(schema, call.user, call.info),
    };
    const queue = level.chooseQueue(`${flow.schema}\n${flow.distinguisher}`);
    const done = await this.admit(call, level, queue, seats, flow);
    const startedMs = this.deps.clock.monotonic();
    try {
      return await handler();
    } finally {
      done((this.deps.clock.monotonic() - startedMs) / 1000);
      if (level.quiescing && level.idle) this.levels.delete(level.name);
      this.dispatch();
    }
  }

  /**
   * Resolves when the request has its seats. The result must be called when the request finishes.
   */
  private admit(
    call: Call,
    level: PriorityLevel,
    queue: Queue | undefined,
    seats: number,
    flow: Flow,
  ): Done | Promise<Done> {
    if (this.fits(level, seats)) return level.begin(seats, queue);
    if (!queue) throw tooManyRequests(call, level, "concurrency-limit");
    if (level.isFull(queue)) throw tooManyRequests(call, level, "queue-full");
    return this.enqueue(call, level, queue, seats, flow);
  }

  /**
   * Returns whether a request can start without queuing. A request may start at once only if no
   * other request of its priority level is waiting.
   */
  private fits(level: PriorityLevel, seats: number): boolean {
    return (
      level.waitingCount === 0 && mayRun(level, seats, this.levels.values(), this.config.seats)
    );
  }

  private enqueue(
    call: Call,
    level: PriorityLevel,
    queue: Queue,
    seats: number,
    flow: Flow,
  ): Promise<Done> {
    const { signal, stats } = call;
    const queuedMs = this.deps.clock.monotonic();

    return new Promise((resolve, reject) => {
      const stopWaiting = () => {
        timer.cancel();
        signal.removeEventListener("abort", onAbort);
        if (stats) stats.waitedMs += this.deps.clock.monotonic() - queuedMs;
      };

      const rejectWaiting = (reason: Rejection) => {
        if (!level.leave(waiting)) return;
        stopWaiting();
        reject(tooManyRequests(call, level, reason));
      };
      const onAbort = () => rejectWaiting("cancelled");
      const timer = this.deps.clock.setTimeout(
        () => rejectWaiting("time-out"),
        this.config.waitMaxMs,
      );

      const start = (done: Done) => {
        stopWaiting();
        resolve(done);
      };

      const waiting: Waiting = {
        seats,
        queue,
        start,
        call,
        ...flow,
        arrivedMs: this.deps.clock.now(),
      };
      level.wait(waiting);
      if (signal.aborted) {
        onAbort();
      } else {
        signal.addEventListener("abort", onAbort, { once: true });
      }
    });
  }

  /** Starts waiting requests while there are free seats. */
  private dispatch(): void {
    for (let level = this.nextLevel(); level; level = this.nextLevel()) {
      const { next } = level;
      if (!next) return;
      level.leave(next);
      next.start(level.begin(next.seats, next.queue));
    }
  }

  private nextLevel(): PriorityLevel | undefined {
    return byUtilization(this.levels.values()).find((level) => {
      const { next } = level;
      return (
        next !== undefined && mayRun(level, next.seats, this.levels.values(), this.config.seats)
      );
    });
  }

  private classify({ user, info }: Call): FlowSchema {
    return (
      this.resolved.schemas.find((schema) => matchesSchema(schema, user, info)) ??
      MANDATORY_SCHEMAS[1]!
    );
  }

  private setResponseHeaders(call: Call, schema: FlowSchema, level: string): void {
    const { uids } = this.resolved;
    call.responseHeaders["X-Kubernetes-PF-FlowSchema-UID"] = schema.metadata.uid ?? "";
    call.responseHeaders["X-Kubernetes-PF-PriorityLevel-UID"] = uids.get(level) ?? "";
  }

  /**
   * Reads the stored objects if they have changed. Before any are stored, the built-in ones are
   * used.
   */
  private refresh(): void {
    const { flowSchemas, priorityLevels } = this.deps;
    const version = `${flowSchemas.lastRevision}.${flowSchemas.size}.${priorityLevels.lastRevision}.${priorityLevels.size}`;
    if (version === this.resolved.version) return;
    const stored = <T>(cache: WatchCache, resource: string) =>
      [...cache.readable(resourcePrefix(resource))].map((entry) => entry.object as T);
    const schemas = stored<FlowSchema>(flowSchemas, "flowschemas");
    const levels = stored<PriorityLevelConfiguration>(
      priorityLevels,
      "prioritylevelconfigurations",
    );
    this.configure(
      version,
      schemas.length > 0 ? schemas : [...MANDATORY_SCHEMAS, ...SUGGESTED_SCHEMAS],
      levels.length > 0 ? levels : [...MANDATORY_LEVELS, ...SUGGESTED_LEVELS],
    );
  }

  private configure(
    version: string,
    storedSchemas: FlowSchema[],
    storedLevels: PriorityLevelConfiguration[],
  ): void {
    const all = withMandatory(storedLevels, MANDATORY_LEVELS);
    const schemas = withMandatory(storedSchemas, MANDATORY_SCHEMAS);
    const limited = all.filter(({ spec }) => spec.type === "Limited");
    const shares = limited.reduce((sum, { spec }) => sum + getShares(spec), 0);

    for (const level of this.levels.values()) level.quiescing = true;
    for (const { metadata, spec } of limited) {
      const limits = computeLimits(
        spec,
        Math.ceil((this.config.seats * getShares(spec)) / Math.max(1, shares)),
      );
      const known = this.levels.get(metadata.name);
      if (known) {
        known.configure(limits);
      } else {
        this.levels.set(metadata.name, new PriorityLevel(metadata.name, limits));
      }
    }

    for (const [name, level] of this.levels) {
      // A level whose configuration was deleted drains its requests, but no longer has reserved
      // seats.
      if (level.quiescing) {
        level.limits = {
          ...level.limits,
          nominal: 0,
          lendable: 0,
          borrowable: Number.POSITIVE_INFINITY,
        };
      }
      if (level.quiescing && level.idle) this.levels.delete(name);
    }

    const exempt = new Set(
      all.filter(({ spec }) => spec.type === "Exempt").map(({ metadata }) => metadata.name),
    );
    for (const name of this.exempt.keys()) if (!exempt.has(name)) this.exempt.delete(name);
    for (const name of exempt) {
      if (!this.exempt.has(name)) this.exempt.set(name, { running: 0, dispatched: 0 });
    }

    const order = (a: FlowSchema, b: FlowSchema) =>
      a.spec.matchingPrecedence - b.spec.matchingPrecedence ||
      (a.metadata.name < b.metadata.name ? -1 : 1);
    this.resolved = {
      version,
      // A FlowSchema whose priority level is missing is ignored.
      schemas: schemas
        .filter(({ spec }) =>
          all.some(({ metadata }) => metadata.name === spec.priorityLevelConfiguration.name),
        )
        .sort(order),
      uids: new Map(all.map(({ metadata }) => [metadata.name, metadata.uid ?? ""])),
    };

    this.dispatch();
  }
}

interface Flow {
  schema: string;
  distinguisher: string;
}

async function runExempt(level: ExemptLevel, handler: () => Promise<Reply>): Promise<Reply> {
  level.running++;
  level.dispatched++;
  try {
    return await handler();
  } finally {
    level.running--;
  }
}

/** Adds mandatory objects that were deleted. They apply until they are stored again. */
function withMandatory<T extends { metadata: { name: string } }>(
  stored: readonly T[],
  mandatory: readonly T[],
): T[] {
  return [
    ...stored,
    ...mandatory.filter(
      (one) => !stored.some(({ metadata }) => metadata.name === one.metadata.name),
    ),
  ];
}

const getShares = ({ limited }: PriorityLevelConfiguration["spec"]): number =>
  limited?.nominalConcurrencyShares ?? 30;

function computeLimits(
  { limited }: PriorityLevelConfiguration["spec"],
  nominal: number,
): LevelLimits {
  const queuing = limited?.limitResponse?.queuing;
  const borrowing = limited?.borrowingLimitPercent;
  return {
    nominal,
    lendable: Math.round((nominal * (limited?.lendablePercent ?? 0)) / 100),
    borrowable:
      borrowing === undefined ? Number.POSITIVE_INFINITY : Math.round((nominal * borrowing) / 100),
    queuing:
      limited?.limitResponse?.type === "Queue"
        ? {
            queues: queuing?.queues ?? 64,
            handSize: queuing?.handSize ?? 8,
            queueLengthMax: queuing?.queueLengthLimit ?? 50,
          }
        : undefined,
  };
}

function tooManyRequests({ stats }: Call, level: PriorityLevel, reason: Rejection) {
  if (stats) stats.isThrottled = true;
  level.reject(reason);
  return apiError("TooManyRequests", "Too many requests, please try again later.", {
    retryAfterSeconds: 1,
  });
}
