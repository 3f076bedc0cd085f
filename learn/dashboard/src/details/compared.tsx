import { useComputed } from "@preact/signals";
import { useDashboard, useSettings, useTexts } from "../state/context.ts";
import { getDisplayName } from "../text/names.ts";
import { findDifferences } from "./differences.ts";

const LIMIT = 200;

/** Renders the differences between the two compared times. */
export function Compared() {
  const dashboard = useDashboard();
  const settings = useSettings();
  const texts = useTexts();

  const differences = useComputed(() => {
    const { value: compared } = dashboard.compared;
    if (!compared) return undefined;
    const earlier =
      (dashboard.comparedTime.value ?? 0) <=
      (dashboard.selectedTime.value ?? Number.POSITIVE_INFINITY);
    const [before, after] = earlier
      ? [compared, dashboard.table.value]
      : [dashboard.table.value, compared];
    return findDifferences(before, after, settings.texts.value);
  }).value;
  if (!differences) return null;

  return (
    <section class="compared">
      <h2>{texts.details.differences}</h2>
      {differences.length === 0 && <p class="note">{texts.details.same}</p>}
      <ul class="event-list">
        {differences.slice(0, LIMIT).map(({ key, kind, changes }) => (
          <li key={key}>
            <button type="button" onClick={() => (dashboard.selected.value = key)}>
              <strong>{getDisplayName(key, texts)}</strong>{" "}
              {kind === "changed"
                ? changes.map(({ label, before, after }) => (
                    <small key={label}>{`${label}: ${before} → ${after} `}</small>
                  ))
                : kind === "new"
                  ? texts.details.appeared
                  : texts.details.vanished}
            </button>
          </li>
        ))}
      </ul>
    </section>
  );
}
