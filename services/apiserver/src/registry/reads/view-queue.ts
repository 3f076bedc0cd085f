import type { ResourceDefinition } from "@flotilla/api";
import type { Entry } from "../../storage/entry.ts";
import { toServedEntries } from "../../storage/views.ts";

/**
 * Maximum number of changes queued for conversion. Beyond that the watch is closed, and its client
 * resumes from its last event.
 */
const MAX_WAITING = 10_000;

interface Step {
  entries: readonly Entry[];
  run: (views: Iterable<Entry>) => void;
}

/**
 * Delivers objects to a watch in the client's API version, in the order in which they were added.
 * This is normally synchronous. While a webhook converts some objects, later ones are queued, and
 * then converted as a batch:
 *
 *   changes    a ───── b ─ c ──── d
 *   webhook    |── a ──|── b, c ──|── d ──|      (b and c arrived while a was being converted)
 */
export class ViewQueue {
  private readonly def: ResourceDefinition;
  private readonly watch: { flush(): void; end(error?: unknown): void };
  private waiting: Step[] = [];
  private converting = false;

  /**
   * Creates an empty queue for one watch.
   * @param watch is flushed after each webhook response, and closed if the webhook fails
   */
  constructor(def: ResourceDefinition, watch: { flush(): void; end(error?: unknown): void }) {
    this.def = def;
    this.watch = watch;
  }

  /**
   * Returns whether the client uses the version in which the objects are stored, so that they
   * needn't be added here.
   */
  get unchanged(): boolean {
    return !this.def.storage?.fromStored;
  }

  /**
   * Returns whether everything that was added has been sent. Otherwise a bookmark would promise
   * events that the client hasn't got yet.
   */
  get idle(): boolean {
    return !this.converting;
  }

  add(entries: Iterable<Entry>, run: Step["run"]): void {
    if (this.converting) {
      if (this.waiting.length >= MAX_WAITING) return this.watch.end();
      this.waiting.push({ entries: [...entries], run });
      return;
    }
    const views = toServedEntries(this.def, entries);
    if (!(views instanceof Promise)) return run(views);
    this.converting = true;
    // If the webhook fails, `converting` stays true, so nothing that comes later is sent.
    this.convert(views, run).catch((error) => this.watch.end(error));
  }

  private async convert(first: Promise<Iterable<Entry>>, run: Step["run"]): Promise<void> {
    run(await first);
    this.watch.flush();
    while (this.waiting.length > 0) {
      const steps = this.waiting.splice(0);
      const all = steps.flatMap(({ entries }) => entries);
      const views = [...(await toServedEntries(this.def, all))];
      let at = 0;
      for (const step of steps) step.run(views.slice(at, (at += step.entries.length)));
      this.watch.flush();
    }
    this.converting = false;
  }
}
