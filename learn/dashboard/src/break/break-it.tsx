import { usePage, useTexts } from "../state/context.ts";
import type { Selected } from "../state/page.ts";
import { actionsFor, faultsOn } from "./actions.ts";

/** Buttons that inject and remove faults. Hidden while viewing the past. */
export function BreakIt({ selected }: { selected: Selected }) {
  const page = usePage();
  const { actions, details } = useTexts();
  if (page.moment.value !== undefined) return null;
  const offered = actionsFor(selected, page.latest.value);
  if (offered.length === 0) return null;
  return (
    <section>
      <h3>{details.breakIt}</h3>
      <div class="actions">
        {faultsOn(selected, page.latest.value).map((fault) => (
          <button key={fault} type="button" class="restore" onClick={() => page.heal(fault)}>
            {details.restore}
          </button>
        ))}
        {offered.map(({ label, act, inject }) => (
          <button key={label} type="button" onClick={() => (act ? page.act(act) : inject && page.inject(inject))}>
            {actions[label]}
          </button>
        ))}
      </div>
      {selected.startsWith("link/") && <p class="note">{details.linkFor}</p>}
    </section>
  );
}
