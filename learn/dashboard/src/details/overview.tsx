import { listEntries } from "@flotilla/recording";
import { nonBreaking } from "../incidents/non-breaking.tsx";
import { incidentSentences } from "../incidents/sentences.ts";
import { Served } from "../open/open-links.tsx";
import { useDashboard, useTexts } from "../state/context.ts";
import { hasRaftTraces } from "../state/fleet.ts";
import { clockTime } from "../text/clock-time.ts";
import { getInnerName } from "../text/names.ts";
import { groupRepeats } from "./group-repeats.ts";

const LIMIT = 30;
/** A process exit may be noticed this long after the election that it caused has begun. */
const LATE_MS = 500;

function ReplayButton({ since }: { since: number }) {
  const { view, electionSince } = useDashboard();
  const { election } = useTexts();
  const open = () => {
    electionSince.value = since - LATE_MS;
    view.value = "election";
  };
  return (
    <button type="button" class="replay" onClick={open}>
      {election.replay}
    </button>
  );
}

/** Renders the active faults and recent incidents, which are shown while nothing is selected. */
export function Overview() {
  const dashboard = useDashboard();
  const texts = useTexts();
  const { details } = texts;

  const faults = [...listEntries(dashboard.table.value, "fault")];
  const targets = new Set(faults.flatMap(([, fault]) => fault.targets));
  // A fault's own item stands for its hollow nodes, which may be a whole zone.
  const off = [...listEntries(dashboard.table.value, "node")]
    .filter(
      ([key, { state, pool }]) =>
        (state === "dead" || state === "stopped") && !(pool && targets.has(key)),
    )
    .slice(0, LIMIT);
  const incidents = groupRepeats(dashboard.incidents.value.slice(-LIMIT).reverse(), (incident) =>
    incidentSentences(incident, texts).join(" "),
  );
  const live = dashboard.selectedTime.value === undefined;
  const now = dashboard.selectedTime.value ?? dashboard.deps.now();

  return (
    <>
      {faults.length + off.length > 0 && !dashboard.isLocked.value && (
        <section class="faults">
          <h2>{details.faults}</h2>
          <ul>
            {off.map(([key]) => (
              <li key={key}>
                <span>
                  <strong>{details.poweredOff}</strong> {getInnerName(key, texts)}
                </span>
                {live && (
                  <button
                    type="button"
                    class="restore"
                    onClick={() =>
                      dashboard.act({ action: "start", target: getInnerName(key, texts) })
                    }
                  >
                    {texts.actions.start}
                  </button>
                )}
              </li>
            ))}
            {faults.map(([key, fault]) => (
              <li key={key}>
                <span>
                  <strong>{fault.label ?? fault.action}</strong>{" "}
                  {texts.list(
                    fault.targets.length > 0
                      ? fault.targets.map((target) => getInnerName(target, texts))
                      : [
                          ...new Set(
                            fault.flows?.flatMap(({ from, to }) => [from, to]).filter(Boolean),
                          ),
                        ],
                  )}
                  <small>
                    {" "}
                    {details.since(texts.duration(Math.max(0, now - fault.since)))},{" "}
                    {details.hits(fault.hits)}
                  </small>
                </span>
                {live && (
                  <button type="button" class="restore" onClick={() => dashboard.heal(key)}>
                    {details.restore}
                  </button>
                )}
              </li>
            ))}
          </ul>
          {live && faults.length > 1 && (
            <button type="button" class="restore" onClick={() => dashboard.heal()}>
              {details.healAll}
            </button>
          )}
        </section>
      )}
      <Served />
      <section>
        <h2>{details.recentEvents}</h2>
        {incidents.length === 0 && (
          <p class="note">{dashboard.isLocked.value ? texts.page.locked : details.nothing}</p>
        )}
        <ol class="event-list">
          {incidents.map(({ item: incident, sentence, count }) => (
            <li key={incident.at}>
              <button
                type="button"
                title={details.goThere}
                onClick={() => (dashboard.selectedTime.value = incident.at)}
              >
                <time>{clockTime(incident.at, texts.locale)}</time> {nonBreaking(sentence)}
                {count > 1 && <small> ×{count}</small>}
              </button>
              {incident.election && hasRaftTraces(dashboard.fleet.value) && (
                <ReplayButton since={incident.at} />
              )}
            </li>
          ))}
        </ol>
      </section>
    </>
  );
}
