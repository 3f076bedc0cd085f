import { type ApiError, apiError, MANDATORY_LEVELS, MANDATORY_SCHEMAS } from "@flotilla/api";
import { type Clock, getOrInsert, parseDuration, type Timer } from "@flotilla/base";
import type { Call } from "../request/call.ts";
import type { Reply } from "../request/reply.ts";
import { isLongRunning } from "../request/request-info.ts";
import { resourcePrefix } from "../storage/keys.ts";
import type { WatchCache } from "../storage/watch-cache.ts";
import { getDistinguisher, matchesSchema } from "./classify.ts";
import { SUGGESTED_LEVELS, SUGGESTED_SCHEMAS } from "./defaults.ts";
import { FlowSeries } from "./flow-series.ts";
import type { FlowSchema, PriorityLevelConfiguration } from "./objects.ts";
import {
  type Done,
  type LevelLimits,
  PriorityLevel,
  type Queue,
  type Rejection,
} from "./priority-level.ts";
import { ADJUSTMENT_PERIOD_MS, divideSeats } from "./seats.ts";
import { runUntilSent } from "./until-sent.ts";
import { countSeats, type Work, type WorkEstimator } from "./work-estimator.ts";

export interface FlowControllerDeps {
  clock: Clock;
  flowSchemas: WatchCache;
  priorityLevels: WatchCache;
  estimator: WorkEstimator;
}

export interface FairnessConfig {
  /**
   * Seats of the whole server: the sum of --max-requests-inflight and
   * --max-mutating-requests-inflight.
   */
  seats: number;
  /** The timeout of a request that asks for no shorter one. */
  requestTimeoutMs: number;
}

/** A request may be queued for this fraction of its timeout, as upstream. */
const WAIT_FRACTION = 1 / 4;
const MAX_WAIT_MS = 60_000;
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

/** A request that has been classified. */
interface Request {
  call: Call;
  schema: FlowSchema;
  level: PriorityLevel;
  series: FlowSeries;
  work: Work;
  seats: number;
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
  /** The counters of each flow schema, by "SCHEMA/LEVEL". */
  readonly series = new Map<string, FlowSeries>();
  private resolved: ResolvedConfig = { version: "", schemas: [], uids: new Map() };
  private adjustments: Timer | undefined;

  constructor(deps: FlowControllerDeps, config: FairnessConfig) {
    this.deps = deps;
    this.config = config;
  }

  /** Starts to divide the seats among the levels periodically. */
  start(): void {
    this.adjustments = this.deps.clock.setInterval(() => this.adjust(), ADJUSTMENT_PERIOD_MS);
  }

  stop(): void {
    this.adjustments?.cancel();
  }

  /**
   * Runs `handler` when the request has its seats. It keeps them until its response has been sent,
   * so a client that reads slowly occupies them.
   * @throws ApiError TooManyRequests
   */
  run(call: Call, handler: () => Promise<Reply>): Promise<Reply> {
    // Long-running requests are not limited, except for the beginning of a watch: it sends as many
    // objects as a list.
    if (isLongRunning(call) && call.info.verb !== "watch") return handler();
    this.refresh();
    const schema = this.classify(call);
    const level =
      this.levels.get(schema.spec.priorityLevelConfiguration.name) ?? this.levels.get(CATCH_ALL)!;
    this.setResponseHeaders(call, schema, level.name);

    const series = getOrInsert(
      this.series,
      getSeriesKey(schema),
      () => new FlowSeries(schema.metadata.name, level.name),
    );
    const work = this.deps.estimator.estimate(call, level.maxSeats);
    const seats = countSeats(work);
    series.estimatedSeats.observe(seats);
    return this.execute({ call, schema, level, series, work, seats }, handler);
  }

  private async execute(request: Request, handler: () => Promise<Reply>): Promise<Reply> {
    const { clock, estimator } = this.deps;
    const { call, level, series, work, seats } = request;
    const isWatch = call.info.verb === "watch";

    const arrivedMs = clock.monotonic();
    const done = await this.admit(request);
    const startedMs = clock.monotonic();
    series.waitSeconds.dispatched.observe(done.hasWaited ? (startedMs - arrivedMs) / 1000 : 0);
    series.dispatched++;
    series.count("running", 1, seats);

    const release = () => {
      const nowMs = clock.monotonic();
      done.free((nowMs - startedMs) / 1000);
      level.demand.add(-seats, nowMs);
      series.count("running", -1, seats);
      if (level.quiescing && level.idle) this.levels.delete(level.name);
      dispatch(level);
    };
    const finish = () => {
      const seconds = (clock.monotonic() - startedMs) / 1000;
      series.runSeconds[isWatch ? "watch" : "regular"].observe(seconds);
      if (work.additionalMs > 0) {
        clock.setTimeout(release, work.additionalMs);
      } else {
        release();
      }
    };

    const reply = await runUntilSent(call, handler, finish);
    if (isWatch) estimator.addWatch(call);
    return reply;
  }

  /** Resolves when the request has its seats. They count as demand from now on. */
  private admit(request: Request): Admission | Promise<Admission> {
    const { call, schema, level, seats } = request;
    const distinguisher = getDistinguisher(schema, call.user, call.info);
    const queue = level.chooseQueue(`${schema.metadata.name}\n${distinguisher}`);
    const isFree = level.waitingCount === 0 && level.hasRoomFor(seats);
    if (!isFree && !queue) throw this.reject(request, "concurrency-limit");
    if (!isFree && queue && level.isFull(queue)) throw this.reject(request, "queue-full");

    level.demand.add(seats, this.deps.clock.monotonic());
    if (isFree || !queue) return { free: level.begin(seats, queue), hasWaited: false };
    return this.enqueue(request, queue, distinguisher);
  }

  private enqueue(request: Request, queue: Queue, distinguisher: string): Promise<Admission> {
    const { clock } = this.deps;
    const { call, schema, level, series, work, seats } = request;
    const { signal, stats } = call;
    const queuedMs = clock.monotonic();

    return new Promise((resolve, reject) => {
      const stopWaiting = () => {
        timer.cancel();
        signal.removeEventListener("abort", onAbort);
        series.count("waiting", -1, seats);
        if (stats) stats.waitedMs += clock.monotonic() - queuedMs;
      };

      const rejectWaiting = (reason: Rejection) => {
        if (!level.leave(waiting)) return;
        stopWaiting();
        level.demand.add(-seats, clock.monotonic());
        series.waitSeconds.rejected.observe((clock.monotonic() - queuedMs) / 1000);
        reject(this.reject(request, reason));
        // A narrower request may have waited behind this one.
        dispatch(level);
      };
      const onAbort = () => rejectWaiting("cancelled");
      const timer = clock.setTimeout(() => rejectWaiting("time-out"), this.getMaxWaitMs(call));

      const waiting = level.wait({
        seats,
        work,
        queue,
        call,
        schema: schema.metadata.name,
        distinguisher,
        arrivedMs: clock.now(),
        start(free) {
          stopWaiting();
          resolve({ free, hasWaited: true });
        },
      });
      series.count("waiting", 1, seats);
      if (signal.aborted) return onAbort();
      signal.addEventListener("abort", onAbort, { once: true });
      // Its queue may be next, ahead of a wide request that doesn't fit.
      dispatch(level);
    });
  }

  private getMaxWaitMs({ query }: Call): number {
    const requestedMs = parseDuration(query.get("timeout") ?? "") || Number.POSITIVE_INFINITY;
    const timeoutMs = Math.min(requestedMs, this.config.requestTimeoutMs);
    return Math.min(timeoutMs * WAIT_FRACTION, MAX_WAIT_MS);
  }

  /** Counts a rejection, and returns its error. */
  private reject({ call, level, series }: Request, reason: Rejection): ApiError {
    if (call.stats) call.stats.isThrottled = true;
    level.reject(reason);
    series.rejected.set(reason, (series.rejected.get(reason) ?? 0) + 1);
    return apiError("TooManyRequests", "Too many requests, please try again later.", {
      retryAfterSeconds: level.retryAfter.next(this.deps.clock.monotonic()),
    });
  }

  /** Divides the seats among the levels, by their demand since the last time. */
  private adjust(): void {
    const levels = [...this.levels.values()];
    for (const { demand } of levels) demand.endPeriod(this.deps.clock.monotonic());

    const seats = divideSeats(levels.map(({ limits, demand }) => ({ ...limits, ...demand.stats })));
    for (const [i, level] of levels.entries()) {
      level.currentLimit = seats[i] ?? 0;
      dispatch(level);
    }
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
      [...cache.scan(resourcePrefix(resource))].map((entry) => entry.object as T);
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
    const shares = all.reduce((sum, { spec }) => sum + getShares(spec), 0);

    for (const level of this.levels.values()) level.quiescing = true;
    for (const { metadata, spec } of all) {
      const limits = computeLimits(spec, this.config.seats, Math.max(1, shares));
      const create = () => new PriorityLevel(metadata.name, limits, this.deps.clock);
      getOrInsert(this.levels, metadata.name, create).configure(limits);
    }
    // A level whose configuration was deleted keeps its seats until it has drained.
    for (const [name, level] of this.levels) {
      if (level.quiescing && level.idle) this.levels.delete(name);
    }

    const keys = new Set(schemas.map(getSeriesKey));
    for (const key of this.series.keys()) if (!keys.has(key)) this.series.delete(key);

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

    this.adjust();
  }
}

/** The seats of a request that may run. */
interface Admission {
  free: Done;
  hasWaited: boolean;
}

const getSeriesKey = ({ metadata, spec }: FlowSchema): string =>
  `${metadata.name}/${spec.priorityLevelConfiguration.name}`;

/** Starts waiting requests while the next one fits. */
function dispatch(level: PriorityLevel): void {
  for (let { next } = level; next && level.hasRoomFor(next.seats); { next } = level) {
    level.leave(next);
    next.start(level.begin(next.seats, next.queue));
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

type LevelSpec = PriorityLevelConfiguration["spec"];

const getShares = ({ type, limited, exempt }: LevelSpec): number =>
  type === "Exempt"
    ? (exempt?.nominalConcurrencyShares ?? 0)
    : (limited?.nominalConcurrencyShares ?? 30);

/**
 * Converts a level's shares and percentages to seats.
 * @param seats those of the whole server
 * @param shares the sum of the shares of all levels
 */
function computeLimits(spec: LevelSpec, seats: number, shares: number): LevelLimits {
  const { type, limited, exempt } = spec;
  const nominal = Math.ceil((seats * getShares(spec)) / shares);
  const percentOfNominal = (percent: number) => Math.round((nominal * percent) / 100);
  const queuing = limited?.limitResponse?.queuing;
  const borrowing = limited?.borrowingLimitPercent;
  return {
    isExempt: type === "Exempt",
    nominal,
    lower: nominal - percentOfNominal((limited ?? exempt)?.lendablePercent ?? 0),
    upper: nominal + (borrowing === undefined ? seats : percentOfNominal(borrowing)),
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
