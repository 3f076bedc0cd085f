import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import type { Layout } from "@flotilla/cluster-spec";

/**
 * Lets the components start without upstream's backoff, until the result is disposed of. A node or
 * a component that restarts later must take as long as it does upstream.
 */
export function markStarting(layout: Layout): Disposable {
  mkdirSync(layout.shared, { recursive: true });
  writeFileSync(layout.startingFile, "");
  return { [Symbol.dispose]: () => clearStarting(layout) };
}

/** Removes the file that marks the cluster as starting. A crash of flotillad leaves it behind. */
export const clearStarting = (layout: Layout): void => rmSync(layout.startingFile, { force: true });
