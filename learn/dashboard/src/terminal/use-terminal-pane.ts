import { useMedia } from "../layout/use-media.ts";
import { useDashboard } from "../state/context.ts";
import type { Pane } from "../state/layout.ts";

/**
 * Returns the pane whose size the terminal has. It is higher in a lab or drill, unless the window
 * would have no room left for the nodes.
 */
export function useTerminalPane(): Pane {
  const { isLocked, panel } = useDashboard();
  const hasRoom = useMedia("(min-height: 740px)");
  return hasRoom && (isLocked.value || panel.value === "labs") ? "exerciseTerminal" : "terminal";
}
