import { useDashboard, useTexts } from "../state/context.ts";
import type { Selected } from "../state/dashboard.ts";
import { actionsFor, faultsOn } from "./actions.ts";

/**
 * Renders the buttons that inject and remove faults. They are hidden while viewing the past, and
 * during a drill.
 */
export function FaultButtons({ selected }: { selected: Selected }) {
  const dashboard = useDashboard();
  const { actions, details, locale } = useTexts();
  if (dashboard.selectedTime.value !== undefined || dashboard.isLocked.value) return null;

  const offered = actionsFor(selected, dashboard.latest.value);
  if (offered.length === 0) return null;

  return (
    <section>
      <h3>{details.breakIt}</h3>
      <div class="actions">
        {faultsOn(selected, dashboard.latest.value).map((fault) => (
          <button key={fault} type="button" class="restore" onClick={() => dashboard.heal(fault)}>
            {details.restore}
          </button>
        ))}
        {offered.map((action) =>
          "act" in action ? (
            <button key={action.act.action} type="button" onClick={() => dashboard.act(action.act)}>
              {actions[action.act.action]}
            </button>
          ) : (
            <button
              key={action.label.en}
              type="button"
              onClick={() => dashboard.inject(action.inject)}
            >
              {action.label[locale]}
            </button>
          ),
        )}
      </div>
      {selected.startsWith("link/") && <p class="note">{details.linkFor}</p>}
    </section>
  );
}
