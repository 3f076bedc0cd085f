// The sizes of the panes and whether the timeline is expanded, persisted in localStorage.
import { type ReadonlySignal, signal } from "@preact/signals";
import type { DashboardDeps } from "./deps.ts";

/**
 * Sizes in percent: of the window's height for the terminals, and of its width for the side panels,
 * each of which has its own.
 */
export const PANES = {
  terminal: { initial: 32, min: 15, max: 70 },
  /** The terminal during a lab or drill. It has 24 rows in a window that is 900 pixels high. */
  exerciseTerminal: { initial: 47, min: 15, max: 70 },
  details: { initial: 25, min: 18, max: 70 },
  labs: { initial: 36, min: 24, max: 70 },
  drills: { initial: 34, min: 24, max: 70 },
  objects: { initial: 50, min: 24, max: 70 },
  experiments: { initial: 40, min: 24, max: 70 },
  logs: { initial: 62, min: 24, max: 70 },
  link: { initial: 32, min: 24, max: 70 },
} as const;
export type Pane = keyof typeof PANES;

export interface Layout {
  /** Returns a pane's size in percent. Reading it subscribes to changes. */
  getSize(pane: Pane): number;
  /** Sets a pane's size, within its limits. */
  resize(pane: Pane, percent: number): void;
  /**
   * Whether the user has expanded the timeline. Until they choose, this is undefined, and the
   * timeline is expanded only if there is space.
   */
  isTimelineExpanded: ReadonlySignal<boolean | undefined>;
  expandTimeline(isExpanded: boolean): void;
}

export function createLayout({ storage }: Pick<DashboardDeps, "storage">): Layout {
  const sizes = signal<Partial<Record<Pane, number>>>({});
  const limited = (pane: Pane, percent: number) =>
    Math.min(PANES[pane].max, Math.max(PANES[pane].min, percent));
  const timeline = storage.getItem("timeline");
  const isTimelineExpanded = signal(timeline === null ? undefined : timeline === "expanded");
  return {
    getSize: (pane) =>
      sizes.value[pane] ??
      limited(pane, Number(storage.getItem(`size.${pane}`)) || PANES[pane].initial),
    resize(pane, percent) {
      const size = limited(pane, percent);
      sizes.value = { ...sizes.value, [pane]: size };
      storage.setItem(`size.${pane}`, size.toFixed(1));
    },
    isTimelineExpanded,
    expandTimeline(isExpanded) {
      isTimelineExpanded.value = isExpanded;
      storage.setItem("timeline", isExpanded ? "expanded" : "collapsed");
    },
  };
}
