import { zip } from "@flotilla/base";

/**
 * Compares watch streams with the history of revisions. A stream must deliver all matching events
 * in order, none of them twice, and none may be missing (etcd's watch guarantees: ordered, unique,
 * reliable, atomic, resumable, bookmarkable).
 */
export interface WatchedEvent {
  readonly type: "put" | "delete";
  readonly key: string;
  /** The new value, if this is a put. */
  readonly value?: string;
  readonly mod: number;
  /** The previous value, or null if there was none. It is undefined if it wasn't requested. */
  readonly prev?: string | null;
}

export interface WatchResponse {
  /** The revision in the response's header. */
  readonly revision: number;
  /**
   * The events. A progress notification has none, and means that everything up to `revision` has
   * been sent.
   */
  readonly events: readonly WatchedEvent[];
  /**
   * True if more fragments of the same response follow. The events of one revision may span several
   * fragments.
   */
  readonly fragment?: boolean;
}

export interface WatchStream {
  /** Identifies the stream in messages. */
  readonly name: string;
  /**
   * A stream watches one key or the range [key, end). The end "\0" means all keys from `key` on.
   */
  readonly key: string;
  readonly end?: string;
  /** The first revision that the stream had to deliver. */
  readonly start: number;
  readonly noPut?: boolean;
  readonly noDelete?: boolean;
  readonly responses: readonly WatchResponse[];
  /** The stream had enough time to deliver everything up to this revision. */
  readonly until?: number;
}

/**
 * Compares a stream with all writes. Returns a description of the first problem, or undefined if
 * there is none.
 */
export function checkWatch(
  stream: WatchStream,
  history: readonly WatchedEvent[],
): string | undefined {
  const expected = inOrder(history.filter((e) => e.mod >= stream.start && matches(stream, e)));
  const fail = (what: string) =>
    `watch ${stream.name} of ${stream.key} from ${stream.start}: ${what}`;

  let at = 0;
  let split: number | undefined;
  for (const response of stream.responses) {
    const { events } = response;
    const first = events[0]?.mod;
    const again = expected[at]?.mod !== split && split !== undefined;
    if (first !== undefined && first === split && !again) {
      return fail(`revision ${split} was split across two responses`);
    }

    const last = events.at(-1)?.mod;
    for (const event of inOrder(events)) {
      const want = expected[at];
      if (!want || !same(want, event)) return fail(difference(want, event, expected.slice(0, at)));
      at++;
    }
    if (!ascending(events)) {
      return fail(`a response is out of order: ${events.map((e) => e.mod).join(", ")}`);
    }
    if (last !== undefined && last > response.revision) {
      return fail(`an event of ${last} came with header revision ${response.revision}`);
    }

    split = response.fragment ? undefined : last;
    const missing = expected[at];
    if (events.length === 0 && missing && missing.mod <= response.revision) {
      return fail(`progress of ${response.revision} was reported before ${show(missing)} was sent`);
    }
  }

  const missing = expected[at];
  if (missing && stream.until !== undefined && missing.mod <= stream.until) {
    return fail(`${show(missing)} was never delivered`);
  }
  return undefined;
}

/**
 * Returns the events of all streams together, in order. `conflict` is set if two streams disagree
 * about a key at the same revision.
 */
export function mergeHistory(streams: readonly WatchStream[]): {
  history: WatchedEvent[];
  conflict: string | undefined;
} {
  const all = new Map<string, WatchedEvent>();
  let conflict: string | undefined;
  for (const stream of streams) {
    for (const { events } of stream.responses) {
      for (const event of events) {
        const at = `${event.mod} ${event.key}`;
        const known = all.get(at);
        if (known && !same(known, event)) {
          conflict ??= `watch ${stream.name} shows ${show(event)}, another stream ${show(known)}`;
        }
        all.set(at, known?.prev === undefined ? event : known);
      }
    }
  }
  return { history: inOrder([...all.values()]), conflict };
}

function matches({ key, end, noPut, noDelete }: WatchStream, event: WatchedEvent): boolean {
  if (event.type === "put" ? noPut : noDelete) return false;
  if (end === undefined) return event.key === key;
  return event.key >= key && (end === "\0" || event.key < end);
}

/**
 * Sorts events by revision, and the events of one revision by key, since a transaction writes each
 * key only once.
 */
const inOrder = (events: readonly WatchedEvent[]) =>
  [...events].sort((a, b) => a.mod - b.mod || (a.key < b.key ? -1 : 1));

const ascending = (events: readonly WatchedEvent[]) =>
  zip(events, events.slice(1)).every(([event, next]) => event.mod <= next.mod);

function same(a: WatchedEvent, b: WatchedEvent): boolean {
  if (a.mod !== b.mod || a.key !== b.key || a.type !== b.type) return false;
  if (a.type === "put" && a.value !== b.value) return false;
  return a.prev === undefined || b.prev === undefined || a.prev === b.prev;
}

function difference(
  want: WatchedEvent | undefined,
  got: WatchedEvent,
  before: readonly WatchedEvent[],
): string {
  if (before.some((e) => e.mod === got.mod && e.key === got.key)) {
    return `${show(got)} was delivered twice`;
  }
  if (!want) return `${show(got)} was delivered but never written`;
  if (want.mod === got.mod && want.key === got.key) {
    return `${show(got)} was delivered instead of ${show(want)}`;
  }
  return `${show(want)} is missing: ${show(got)} was delivered instead`;
}

const show = (e: WatchedEvent) =>
  `${e.type} ${e.key}${e.value === undefined ? "" : `=${e.value}`} at ${e.mod}${e.prev === undefined ? "" : ` (before: ${e.prev})`}`;
