import { useTexts } from "../state/context.ts";

/**
 * Explains the symbols on the nodes. Screen readers get the same information from the nodes
 * themselves.
 */
export function Legend() {
  const { legend } = useTexts().nodes;
  return (
    <p class="legend" aria-hidden="true">
      <i class="pennant" /> {legend.leader}
      <span class="log-entries">
        <i class="written" />
      </span>
      {legend.written}
      <span class="log-entries">
        <i class="committed" />
      </span>
      {legend.committed}
    </p>
  );
}
