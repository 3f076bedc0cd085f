import { entriesOf } from "@flotilla/recording";
import { latestIncidents } from "../incidents/incidents.ts";
import { nonBreaking } from "../incidents/non-breaking.tsx";
import { incidentSentences } from "../incidents/sentences.ts";
import { useDashboard, useTexts } from "../state/context.ts";
import { countActiveMembers, type Fleet } from "../state/fleet.ts";
import { clockTime } from "../text/clock-time.ts";
import type { Texts } from "../text/en.ts";

/** How long the headline shows the last incident. */
const FRESH_MS = 5 * 60_000;

/** The cluster's state in one sentence, and the last incident. */
export function Headline() {
  const dashboard = useDashboard();
  const texts = useTexts();
  const fleet = dashboard.fleet.value;
  const [cluster] = [...entriesOf(dashboard.table.value, "cluster")].map(([, entry]) => entry);
  const selectedTime = dashboard.selectedTime.value;
  const recentIncidents = latestIncidents(dashboard.incidents.value, (selectedTime ?? dashboard.deps.now()) - FRESH_MS);
  const members = fleet.controlPlanes.filter(({ member }) => member);
  // A playground cluster starts on page load, so at first there is no last known state.
  const isNew = dashboard.deps.speedControl && ![...fleet.controlPlanes, ...fleet.workers].some(({ entry }) => entry.ready !== undefined);
  // Deduplicate sentences that two incidents share, such as "Writes are unavailable."
  const sentences = new Set(recentIncidents.flatMap((incident) => incidentSentences(incident, texts)));
  return (
    <section class="headline" data-leader={fleet.leader !== undefined}>
      <div>
        <h1>
          {sentence(fleet, cluster?.state, texts)}{" "}
          {members.length > 0 && (
            <small>{fleet.leader ? texts.now.quorum(countActiveMembers(fleet), members.length) : texts.now.noWrites}</small>
          )}
        </h1>
        <p class="summary" aria-live="polite">
          {nonBreaking([...sentences].join(" "))}
        </p>
        {selectedTime !== undefined && <p class="selected-time">{texts.now.was(clockTime(selectedTime, texts.locale))}</p>}
        {selectedTime === undefined &&
          !isNew &&
          cluster?.unknown.map((what) => (
            <p key={what} class="unknown" role="status">
              {texts.unknown[what]}
            </p>
          ))}
      </div>
      {fleet.leader && selectedTime === undefined && (
        <button
          type="button"
          class="main"
          title={texts.now.killLeaderHint(fleet.leader)}
          onClick={() => dashboard.act({ action: "kill", target: "etcd-leader" })}
        >
          {texts.now.killLeader}
        </button>
      )}
    </section>
  );
}

function sentence(fleet: Fleet, state: string | undefined, texts: Texts): string {
  if (state === undefined) return texts.page.noState;
  if (state === "stopped") return texts.now.stopped;
  if (fleet.leader) return texts.now.leads(fleet.leader);
  if (state === "starting") return texts.now.starting;
  return fleet.controlPlanes.some(({ member }) => member?.role === "candidate") ? texts.now.electing : texts.now.noLeader;
}
