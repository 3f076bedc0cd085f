import { findElections, listEntries } from "@flotilla/recording";
import { useMemo } from "preact/hooks";
import { latestIncidents } from "../incidents/incidents.ts";
import { nonBreaking } from "../incidents/non-breaking.tsx";
import { incidentSentences } from "../incidents/sentences.ts";
import { useDashboard, useTexts } from "../state/context.ts";
import { countActiveMembers, type Fleet, hasRaftTraces, isLeaderUnknown } from "../state/fleet.ts";
import { clockTime } from "../text/clock-time.ts";
import type { Texts } from "../text/en.ts";
import { countLabPods, judgeApplication } from "./application-health.ts";
import { Startup } from "./startup.tsx";

/** How long the headline shows the last incident. */
const FRESH_MS = 5 * 60_000;
/**
 * The page's clock may be this far ahead of the cluster's, above all in a playground at high speed.
 */
const CLOCK_ERROR_MS = 60_000;

/**
 * Renders one sentence on the state of what the user is working on, and the last incident. The
 * sentence is about the application of a drill, lab or check, or the pods of a lab that isn't
 * about Raft, and otherwise etcd.
 */
export function Headline() {
  const dashboard = useDashboard();
  const texts = useTexts();

  const fleet = dashboard.fleet.value;
  const [cluster] = [...listEntries(dashboard.table.value, "cluster")].map(([, entry]) => entry);
  const selectedTime = dashboard.selectedTime.value;
  const recentIncidents = latestIncidents(
    dashboard.incidents.value,
    (selectedTime ?? dashboard.deps.now()) - FRESH_MS,
  );
  const members = fleet.controlPlanes.filter(({ member }) => member);
  const isStarting = fleet.isStarting || cluster === undefined;
  // Deduplicate sentences that two incidents share, such as "Writes are unavailable."
  const sentences = new Set(
    recentIncidents.flatMap((incident) => incidentSentences(incident, texts)),
  );

  const table = dashboard.table.value;
  const inExercise = useMemo(() => judgeApplication(table), [table]);
  const isDrill = dashboard.isLocked.value;
  const application = isDrill ? (dashboard.drills.state.value?.health ?? "unknown") : inExercise;
  const showsRaft = dashboard.showsRaft.value;
  const labNamespace = dashboard.labs.classroom.value?.lab?.namespace;
  const labPods = useMemo(() => countLabPods(table, labNamespace), [table, labNamespace]);
  const isAboutEtcd = (application === undefined && showsRaft) || (isStarting && !isDrill);
  const etcd = sentence(fleet, cluster?.state, texts);
  const quorum = fleet.leader
    ? texts.now.quorum(countActiveMembers(fleet), members.length)
    : isLeaderUnknown(fleet)
      ? texts.now.silentMember
      : texts.now.noWrites;

  return (
    <section
      class="headline"
      data-health={
        isAboutEtcd
          ? assessHealth(fleet, members.length, isStarting)
          : (application ?? labPods.health)
      }
    >
      <div>
        {isAboutEtcd ? (
          <h1>
            {etcd} {members.length > 0 && !isStarting && <small>{quorum}</small>}
          </h1>
        ) : (
          // In a drill, etcd's state could give the cause away.
          <h1>
            {application
              ? texts.now[isDrill ? "drill" : "services"][application]
              : texts.pods.inLab(labPods.ready, labPods.all)}{" "}
            {!isDrill && (showsRaft || !fleet.leader) && <small>{etcd}</small>}
          </h1>
        )}
        {fleet.isStarting && <Startup />}
        <p class="summary" aria-live="polite">
          {nonBreaking([...sentences].join(" "))}
        </p>
        {selectedTime !== undefined && (
          <p class="selected-time">{texts.now.was(clockTime(selectedTime, texts.locale))}</p>
        )}
        {selectedTime === undefined &&
          !isStarting &&
          !isDrill &&
          cluster?.unknown.map((what) => (
            <p key={what} class="unknown" role="status">
              {texts.unknown[what]}
            </p>
          ))}
        {!isStarting && cluster?.isOverloaded && (
          <p class="unknown" role="status">
            {texts.unknown.overloaded}
          </p>
        )}
      </div>
      {isDrill ? (
        <DrillButton />
      ) : (
        selectedTime === undefined &&
        showsRaft && <MainButton leader={isStarting ? undefined : fleet.leader} />
      )}
    </section>
  );
}

/**
 * Renders the page's one primary action, which opens the election that it causes. While there is no
 * leader to kill, it stays in place and keeps the focus.
 */
function MainButton({ leader }: { leader: string | undefined }) {
  const dashboard = useDashboard();
  const { now } = useTexts();
  const killAndWatch = () => {
    void dashboard.act({ action: "kill", target: "etcd-leader" });
    const fleet = dashboard.fleet.value;
    // A single member has no follower that could take over.
    if (!hasRaftTraces(fleet) || fleet.controlPlanes.length === 1) return;
    const previous = findElections(dashboard.events.all).at(-1)?.lastCampaignAt ?? 0;
    dashboard.electionSince.value = Math.max(previous + 1, dashboard.deps.now() - CLOCK_ERROR_MS);
    dashboard.view.value = "election";
  };
  return (
    <button
      type="button"
      class="main"
      aria-disabled={leader === undefined}
      title={leader && now.killLeaderHint(leader)}
      onClick={() => leader && killAndWatch()}
    >
      {now.killLeader}
    </button>
  );
}

/** Replaces the main button during a drill. */
function DrillButton() {
  const { panel, selected } = useDashboard();
  const { page } = useTexts();
  const open = () => {
    selected.value = undefined;
    panel.value = "drills";
  };
  return panel.value === "drills" ? null : (
    <button type="button" class="main apply" onClick={open}>
      {page.backToDrill}
    </button>
  );
}

function assessHealth(
  fleet: Fleet,
  members: number,
  isStarting: boolean,
): "starting" | "healthy" | "degraded" | "down" | "unknown" {
  if (isStarting) return "starting";
  if (isLeaderUnknown(fleet)) return "unknown";
  if (fleet.leader === undefined) return "down";
  return countActiveMembers(fleet) < members ? "degraded" : "healthy";
}

function sentence(fleet: Fleet, state: string | undefined, texts: Texts): string {
  if (state === undefined) return texts.page.connecting;
  if (state === "stopped") return texts.now.stopped;
  if (state === "starting") return texts.now.starting;
  if (fleet.leader) return texts.now.leads(fleet.leader);
  if (isLeaderUnknown(fleet)) return texts.now.unknownLeader;
  return fleet.controlPlanes.some(({ member }) => member?.role === "candidate")
    ? texts.now.electing
    : texts.now.noLeader;
}
