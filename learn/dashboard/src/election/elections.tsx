import { type Election, electionSteps, findElections } from "@flotilla/recording";
import type { ComponentChildren } from "preact";
import { useEffect, useMemo } from "preact/hooks";
import { Player, usePlayback } from "../replay/player.tsx";
import { useDashboard, useTexts } from "../state/context.ts";
import { hasRaftTraces } from "../state/fleet.ts";
import { shortTime } from "../text/clock-time.ts";
import { eventSentence } from "../text/event-sentence.ts";
import { RaftLogs } from "./raft-logs.tsx";
import { Stage } from "./stage.tsx";

/** Replays the etcd elections that the members have recorded. */
export function Elections() {
  const dashboard = useDashboard();
  const { election: strings, locale } = useTexts();

  const start = dashboard.start.value;
  useEffect(() => dashboard.loadSince(start), [start]);

  void dashboard.eventsVersion.value; // subscribe to new events
  const traces = dashboard.events.all.filter(({ type }) => type === "raft-traced");
  const elections = useMemo(() => findElections(traces), [traces.length, traces.at(-1)]);

  const since = dashboard.electionSince.value;
  const election =
    since === undefined
      ? (elections.findLast(({ won }) => won) ?? elections.at(-1))
      : elections.find((each) => each.lastCampaignAt >= since);
  // A later election must not replace the one that is being watched.
  useEffect(() => {
    if (election && since === undefined) dashboard.electionSince.value = election.at;
  }, [election, since]);

  const picker = elections.length > 0 && (
    <select
      aria-label={strings.choose}
      value={election?.at ?? ""}
      onChange={(event) => (dashboard.electionSince.value = Number(event.currentTarget.value))}
    >
      {!election && <option value="">{strings.choose}</option>}
      {[...elections].reverse().map(({ at, won }) => (
        <option key={at} value={at}>
          {shortTime(at, locale)} · {won ? strings.won(won.member, won.term) : strings.noWinner}
        </option>
      ))}
    </select>
  );
  if (election) {
    return <Replay election={election}>{picker}</Replay>;
  }

  const hasTraces = hasRaftTraces(dashboard.fleet.value);
  const isExpected = since !== undefined && hasTraces;
  return (
    <section class="empty" aria-label={strings.title}>
      <p class={isExpected ? "busy" : undefined} role="status">
        {isExpected ? strings.waiting : hasTraces ? strings.none : strings.noTraces}
      </p>
      {picker}
    </section>
  );
}

function Replay({ election, children }: { election: Election; children: ComponentChildren }) {
  const { events } = useDashboard();
  const texts = useTexts();
  const strings = texts.election;

  const steps = useMemo(() => electionSteps(election, events.all), [election]);
  const voters = election.voters.length;
  const playback = usePlayback(
    steps.map((step) =>
      step.kind === "fault"
        ? strings.fault(eventSentence(step.event, texts))
        : strings.steps[step.kind](step, voters, texts),
    ),
    election.at,
  );

  const step = steps[playback.index];
  if (!step) return null;
  const isLast = playback.index === steps.length - 1;

  return (
    <section class="election" aria-label={strings.title}>
      <Stage step={step} index={playback.index} voters={voters} />
      <div class="story">
        {children}
        <Player playback={playback} elapsedMs={step.at - (steps[0]?.at ?? step.at)} />
        {isLast && !election.won && (
          <p class="note">{strings.undecided(Math.floor(voters / 2) + 1, voters)}</p>
        )}
        <RaftLogs steps={steps} members={step.members} />
      </div>
    </section>
  );
}
