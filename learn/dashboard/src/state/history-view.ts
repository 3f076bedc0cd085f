// The loaded history: the events since `loadedFrom`, and the table at any requested time.
import { applyFrame, type Table } from "@flotilla/recording";
import { effect, type ReadonlySignal, type Signal, signal } from "@preact/signals";
import type { DashboardDeps } from "./deps.ts";
import type { EventLog } from "./event-log.ts";
import type { Requests } from "./requests.ts";

/** The time range of one history request. */
const STEP_MS = 10 * 60_000;
const RETRY_MS = 2000;

export interface Past {
  start: ReadonlySignal<number>;
  thinned: ReadonlySignal<boolean>;
  /**
   * Notes that a connection has started. Events missed while disconnected must be loaded from the
   * history.
   */
  connected(at: number): void;
  /** Discards all events, and loads none until the next call of `connected`. */
  forget(): void;
  loadSince(from: number): void;
  /** Returns a signal with the table at `selectedTime`, or undefined while that is undefined. */
  tableAt(selectedTime: ReadonlySignal<number | undefined>): ReadonlySignal<Table | undefined>;
}

export function createHistory(options: {
  deps: DashboardDeps;
  requests: Requests;
  events: EventLog;
  changed(): void;
}): Past {
  const { deps, requests, events, changed } = options;
  const start: Signal<number> = signal(0);
  const thinned = signal(false);
  let loadedFrom = Number.POSITIVE_INFINITY;
  let loading = false;
  let connection = 0;

  async function load(from: number, to: number): Promise<void> {
    if (loading) return;
    loading = true;
    const generation = connection;
    try {
      const history = await requests.history(from, to);
      if (generation !== connection) return;
      loadedFrom = from;
      start.value = history.start;
      thinned.value ||= history.thinned;
      events.add(history.events);
      changed();
    } catch {
      // If the server is down, the stream fails too, and the next connection reloads the history.
      deps.after(
        RETRY_MS,
        () => generation === connection && loadedFrom > to && void load(from, to),
      );
    } finally {
      loading = false;
    }
  }

  function forget(): void {
    connection++;
    loading = false;
    loadedFrom = Number.POSITIVE_INFINITY;
    events.clear();
  }

  return {
    start,
    thinned,
    forget() {
      forget();
      changed();
    },
    connected(at) {
      forget();
      void load(at - STEP_MS, at);
    },
    loadSince(from) {
      if (from < loadedFrom && loadedFrom > start.value && loadedFrom < Number.POSITIVE_INFINITY) {
        void load(Math.min(from, loadedFrom - STEP_MS), loadedFrom);
      }
    },
    tableAt(selectedTime) {
      const table = signal<Table | undefined>();
      let inFlight = false;

      // Coalesces requests: while the timeline is dragged, only the latest time is fetched.
      const fetchLatest = async () => {
        const requested = selectedTime.peek();
        if (requested === undefined || inFlight) return;

        inFlight = true;
        let failed = false;
        try {
          const frame = await requests.table(requested);
          if (selectedTime.peek() !== undefined) table.value = applyFrame(new Map(), frame);
        } catch {
          // The dashboard already shows that the server is unreachable, so just retry.
          failed = true;
          await new Promise<void>((resolve) => deps.after(RETRY_MS, resolve));
        }
        inFlight = false;
        if (failed || selectedTime.peek() !== requested) void fetchLatest();
      };

      effect(() => {
        if (selectedTime.value === undefined) {
          table.value = undefined;
        } else {
          void fetchLatest();
        }
      });
      return table;
    },
  };
}
