import { type ReadonlySignal, signal } from "@preact/signals";
import type { Ports } from "./ports.ts";

/** The guide for newcomers. */
export interface Guide {
  /** Whether newcomers are guided. */
  isGuided: ReadonlySignal<boolean>;
  openGuide(): void;
  /** Closes the guide, also for the next visits. */
  closeGuide(): void;
}

/** Under this name, the browser keeps whether the guide was closed. */
const GUIDE = "guide";

export function createGuide({ hasGuide, storage }: Pick<Ports, "hasGuide" | "storage">): Guide {
  const isGuided = signal(hasGuide === true && storage.getItem(GUIDE) !== "closed");
  const show = (isOpen: boolean) => {
    isGuided.value = isOpen;
    storage.setItem(GUIDE, isOpen ? "open" : "closed");
  };
  return { isGuided, openGuide: () => show(true), closeGuide: () => show(false) };
}
