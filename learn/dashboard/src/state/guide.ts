import { type ReadonlySignal, signal } from "@preact/signals";
import type { DashboardDeps } from "./deps.ts";

/** The state of the guided tour. */
export interface Guide {
  /** Whether the tour is open. */
  isGuided: ReadonlySignal<boolean>;
  openGuide(): void;
  /** Closes the tour, for later visits too. */
  closeGuide(): void;
}

/** The localStorage key that records whether the tour was closed. */
const GUIDE = "guide";

export function createGuide({
  hasGuide,
  storage,
}: Pick<DashboardDeps, "hasGuide" | "storage">): Guide {
  const isGuided = signal(hasGuide === true && storage.getItem(GUIDE) !== "closed");
  const setState = (state: "open" | "closed") => {
    isGuided.value = state === "open";
    storage.setItem(GUIDE, state);
  };
  return { isGuided, openGuide: () => setState("open"), closeGuide: () => setState("closed") };
}
