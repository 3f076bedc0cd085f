import { useDashboard, useTexts } from "../state/context.ts";
import { isHollow } from "../state/fleet.ts";
import { linkFaults } from "../state/links.ts";

/**
 * The number of links to list, starting with those to control plane nodes. Links with a fault are
 * always listed.
 */
const LIMIT = 12;

/** Renders a node's network links, which can be selected to inject a fault. */
export function Links({ node }: { node: string }) {
  const dashboard = useDashboard();
  const { details } = useTexts();

  const { controlPlanes, workers } = dashboard.fleet.value;
  const faults = linkFaults(dashboard.table.value);
  const others = [...controlPlanes, ...workers.filter((each) => !isHollow(each))]
    .map(({ name }) => name)
    .filter((name) => name !== node);
  const actionTo = (other: string) =>
    faults.find(({ a, b }) => (a === node && b === other) || (a === other && b === node))?.label;
  const visible = others.filter((other, at) => at < LIMIT || actionTo(other) !== undefined);

  return (
    <section>
      <h3>{details.links}</h3>
      <div class="actions">
        {visible.map((other) => {
          const [a, b] = [node, other].sort() as [string, string];
          const action = actionTo(other);
          return (
            <button
              key={other}
              type="button"
              class={action && "broken"}
              onClick={() => (dashboard.selected.value = `link/${a}/${b}`)}
            >
              {other}
              {action && `: ${action}`}
            </button>
          );
        })}
      </div>
    </section>
  );
}
