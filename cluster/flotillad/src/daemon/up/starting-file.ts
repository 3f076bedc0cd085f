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

/** Also needed after a crash of flotillad. */
export const clearStarting = (layout: Layout): void => rmSync(layout.startingFile, { force: true });
