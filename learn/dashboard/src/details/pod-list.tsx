import { useDashboard, useTexts } from "../state/context.ts";
import { countUnlisted } from "../state/fleet.ts";
import { splitKey } from "../text/names.ts";

/**
 * Renders a node's pods by name. In a large cluster, this makes them accessible to keyboard and
 * screen reader users.
 */
export function PodList({ node }: { node: string }) {
  const dashboard = useDashboard();
  const { details, nodes } = useTexts();
  const { controlPlanes, workers } = dashboard.fleet.value;
  const { pods = [], unlisted } =
    [...controlPlanes, ...workers].find(({ name }) => name === node) ?? {};
  if (pods.length === 0 && !unlisted) return null;
  return (
    <section>
      <h3>{details.pods}</h3>
      <ul class="event-list">
        {pods.map(({ key, entry }) => (
          <li key={key}>
            <button type="button" onClick={() => (dashboard.selected.value = key)}>
              {splitKey(key)[1]} <small>{entry.status}</small>
            </button>
          </li>
        ))}
      </ul>
      {unlisted && <p class="note">{nodes.unlisted(countUnlisted(unlisted))}</p>}
    </section>
  );
}
