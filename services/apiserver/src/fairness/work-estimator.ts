// What a request costs. Upstream: apiserver/pkg/util/flowcontrol/request.
import type { Call } from "../request/call.ts";
import { isTrue } from "../request/request-info.ts";

const BYTES_PER_SEAT = 100_000;
/** A list from the watch cache is streamed, so it is assumed to need no more memory than this. */
const MAX_STREAMED_BYTES = 1_000_000;
const MAX_LIST_SEATS = 100;
const WATCHES_PER_SEAT = 10;
const MAX_WRITE_SEATS = 10;
/** How long it is assumed to take to send one event to `WATCHES_PER_SEAT` watches. */
const EVENT_MS = 5;
const WRITES = new Set(["create", "update", "patch", "delete"]);
const BY_NAME = /(?:^|,)metadata\.name==?([^,]+)/;
const BY_NODE = /(?:^|,)spec\.nodeName==?[^,]/;

export interface Work {
  /** The seats that the request takes while it runs. */
  initialSeats: number;
  /** The seats for sending its event to the watches. They are taken from the start, too. */
  finalSeats: number;
  /** How long it keeps its seats after it has ended. */
  additionalMs: number;
}

export const countSeats = ({ initialSeats, finalSeats }: Work): number =>
  Math.max(initialSeats, finalSeats);

/** The number and the total size of the stored objects of a resource, in all namespaces. */
export interface ResourceStats {
  readonly size: number;
  readonly bytes: number;
}

type Request = Pick<Call, "info" | "query">;

const ONE_SEAT: Work = { initialSeats: 1, finalSeats: 0, additionalMs: 0 };

/** Estimates the work of requests: of reads by their size, and of writes by who watches them. */
export class WorkEstimator {
  private readonly findStats: (request: Request) => ResourceStats | undefined;
  /** The number of open watches, by "GROUP/RESOURCE/NAMESPACE/NAME". */
  private readonly watches = new Map<string, number>();

  /** @param findStats returns undefined for a resource that this server doesn't keep */
  constructor(findStats: (request: Request) => ResourceStats | undefined) {
    this.findStats = findStats;
  }

  /** @param maxSeats the most that one request of its priority level may take */
  estimate(request: Request, maxSeats: number): Work {
    const { verb, subresource, isResource } = request.info;
    if (verb === "list" || (verb === "watch" && hasInitialEvents(request))) {
      const seats = Math.ceil(this.estimateBytes(request) / BYTES_PER_SEAT);
      return { ...ONE_SEAT, initialSeats: Math.max(1, Math.min(seats, maxSeats, MAX_LIST_SEATS)) };
    }
    if (!isResource || !WRITES.has(verb) || subresource === "token") return ONE_SEAT;

    const watches = this.countWatches(request);
    if (watches < WATCHES_PER_SEAT) return ONE_SEAT;
    // A wide request holds up the others while it waits, so it is made narrower and longer.
    const seats = Math.ceil(watches / WATCHES_PER_SEAT);
    const finalSeats = Math.min(seats, maxSeats, MAX_WRITE_SEATS);
    return { initialSeats: 1, finalSeats, additionalMs: (seats * EVENT_MS) / finalSeats };
  }

  /** Counts a watch until its call ends. */
  addWatch(call: Request & Pick<Call, "signal">): void {
    const { info, query, signal } = call;
    // An event only reaches the watch of one kubelet.
    if (info.resource === "pods" && BY_NODE.test(query.get("fieldSelector") ?? "")) return;
    if (signal.aborted) return;

    const key = getKey(call, info.namespace, getName(call));
    const add = (count: number) => {
      const sum = (this.watches.get(key) ?? 0) + count;
      if (sum === 0) {
        this.watches.delete(key);
      } else {
        this.watches.set(key, sum);
      }
    };
    add(1);
    signal.addEventListener("abort", () => add(-1), { once: true });
  }

  private countWatches(request: Request): number {
    const { namespace, name } = request.info;
    let count = 0;
    for (const inNamespace of namespace === "" ? [""] : ["", namespace]) {
      for (const withName of name === "" ? [""] : ["", name]) {
        count += this.watches.get(getKey(request, inNamespace, withName)) ?? 0;
      }
    }
    return count;
  }

  /** Returns how many bytes of objects a list is assumed to hold in memory at once. */
  private estimateBytes(request: Request): number {
    const { query } = request;
    const stats = this.findStats(request);
    if (!stats?.size) return 0;

    const limit = Number(query.get("limit"));
    const isCached = request.info.verb === "watch" || !readsPastRevision(query);
    let objects = limit > 0 ? Math.min(limit, stats.size) : stats.size;
    if (getName(request) !== "") {
      objects = 1;
    } else if (!isCached && (query.get("labelSelector") || query.get("fieldSelector"))) {
      objects = Math.max(objects, stats.size / 2);
    }

    const bytes = (objects * stats.bytes) / stats.size;
    return isCached ? Math.min(bytes, MAX_STREAMED_BYTES) : bytes;
  }
}

const getKey = ({ info }: Request, namespace: string, name: string): string =>
  `${info.group}/${info.resource}/${namespace}/${name}`;

/** Returns the name of the only object that a list or a watch can return, or else "". */
const getName = ({ info, query }: Request): string =>
  info.name || (BY_NAME.exec(query.get("fieldSelector") ?? "")?.[1] ?? "");

const hasVersion = (query: URLSearchParams): boolean => Number(query.get("resourceVersion")) > 0;

const hasInitialEvents = ({ query }: Request): boolean =>
  isTrue(query.get("sendInitialEvents")) || !hasVersion(query);

function readsPastRevision(query: URLSearchParams): boolean {
  const match = query.get("resourceVersionMatch");
  if (match) return match === "Exact";
  return Boolean(query.get("continue")) || (Number(query.get("limit")) > 0 && hasVersion(query));
}
