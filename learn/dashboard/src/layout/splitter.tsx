import { useDashboard } from "../state/context.ts";
import { PANES, type Pane } from "../state/layout.ts";

const KEY_STEP_PERCENT = 3;

/**
 * The direction in which each key moves a pane's edge. Panes are at the right or the bottom, so
 * left and up make them larger.
 */
const KEYS: Record<"vertical" | "horizontal", Record<string, number>> = {
  vertical: { ArrowLeft: 1, ArrowRight: -1 },
  horizontal: { ArrowUp: 1, ArrowDown: -1 },
};

/**
 * Renders the edge of its parent pane, which resizes the pane by dragging or with the arrow keys
 * (WAI-ARIA's window splitter pattern). A double click or Enter restores the default size.
 */
export function Splitter({ pane, label }: { pane: Pane; label: string }) {
  const { layout } = useDashboard();
  const orientation = pane === "terminal" ? "horizontal" : "vertical";
  const size = layout.getSize(pane);

  const drag = (splitter: HTMLElement, { pointerId, clientX, clientY }: PointerEvent) => {
    const bounds = splitter.parentElement?.getBoundingClientRect();
    if (!bounds || !splitter.hasPointerCapture(pointerId)) return;
    const fraction =
      orientation === "vertical"
        ? (bounds.right - clientX) / innerWidth
        : (bounds.bottom - clientY) / innerHeight;
    layout.resize(pane, fraction * 100);
  };

  return (
    // biome-ignore lint/a11y/useSemanticElements: <hr> is not interactive
    <div
      class="splitter"
      role="separator"
      tabIndex={0}
      aria-label={label}
      aria-orientation={orientation}
      aria-valuemin={PANES[pane].min}
      aria-valuemax={PANES[pane].max}
      aria-valuenow={Math.round(size)}
      onPointerDown={(event) => {
        event.preventDefault(); // dragging would select text
        event.currentTarget.setPointerCapture(event.pointerId);
      }}
      onPointerMove={(event) => drag(event.currentTarget, event)}
      onDblClick={() => layout.resize(pane, PANES[pane].initial)}
      onKeyDown={(event) => {
        if (event.key === "Enter") layout.resize(pane, PANES[pane].initial);
        const direction = KEYS[orientation][event.key];
        if (direction === undefined) return;
        event.preventDefault();
        layout.resize(pane, size + direction * KEY_STEP_PERCENT);
      }}
    />
  );
}
