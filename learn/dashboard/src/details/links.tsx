import { usePage, useTexts } from "../state/context.ts";
import { linkFaults } from "../state/links.ts";

/** A large cluster has too many links to list them all. Those to control planes and broken ones are the interesting ones. */
const LIMIT = 12;

/** The links of a machine, each of which can be selected and then broken. */
export function Links({ machine }: { machine: string }) {
  const page = usePage();
  const { details } = useTexts();
  const { controlPlanes, workers } = page.fleet.value;
  const faults = linkFaults(page.table.value);
  const others = [...controlPlanes, ...workers].map(({ name }) => name).filter((name) => name !== machine);
  const actionTo = (other: string) => faults.find(({ a, b }) => (a === machine && b === other) || (a === other && b === machine))?.action;
  const shown = others.filter((other, at) => at < LIMIT || actionTo(other) !== undefined);
  return (
    <section>
      <h3>{details.links}</h3>
      <div class="actions">
        {shown.map((other) => {
          const [a, b] = [machine, other].sort() as [string, string];
          const action = actionTo(other);
          return (
            <button key={other} type="button" class={action && "broken"} onClick={() => (page.selected.value = `link/${a}/${b}`)}>
              {other}
              {action && `: ${action}`}
            </button>
          );
        })}
      </div>
    </section>
  );
}
