import type { Drills as DrillsState, DrillView } from "@flotilla/exercises/drills/view.ts";
import { useEffect, useRef, useState } from "preact/hooks";
import { useDashboard } from "../state/context.ts";
import { Debrief } from "./debrief.tsx";
import { NameCauses } from "./name-causes.tsx";
import { Repair } from "./repair.tsx";
import { minutesAndSeconds, useDrillTexts } from "./texts.ts";

const STAGES = ["broken", "repaired", "finished"] as const;
const TICK_MS = 500;
/** The remaining time below which an exam's clock turns red. */
const HURRY_MS = 5 * 60_000;

/** Renders a drill's time and points, and its current stage. */
export function Drill({
  drill,
  state,
}: {
  drill: DrillView;
  state: DrillsState & { receivedMs: number };
}) {
  const strings = useDrillTexts();
  const { level, topic, exam, seed } = drill;
  const topicTitle = state.topics.find(({ name }) => name === topic)?.title;

  const article = useRef<HTMLElement>(null);
  // The button that led to this stage is gone, so keyboard navigation continues here. A terminal
  // keeps the focus.
  useEffect(() => {
    if (document.activeElement === document.body) article.current?.focus({ preventScroll: true });
    article.current?.closest(".details")?.scrollTo(0, 0);
  }, [drill.state, seed]);

  return (
    <article class="drill" ref={article} tabIndex={-1}>
      <div class="drill-status">
        <h3>
          {exam ? strings.examDrill(exam.number, exam.count) : strings.level(level)}{" "}
          <small>
            {[topicTitle, strings.seed(exam?.seed ?? seed)].filter(Boolean).join(" · ")}
          </small>
        </h3>
        <Timer drill={drill} receivedMs={state.receivedMs} />
        <p>
          <b>{drill.points}</b>{" "}
          <small>{drill.state === "finished" ? strings.points : strings.pointsLeft}</small>
        </p>
      </div>
      <ol class="stages" aria-label={strings.stagesLabel}>
        {STAGES.filter((stage) => stage !== "repaired" || !drill.isTask).map((stage) => (
          <li key={stage} aria-current={stage === drill.state ? "step" : undefined}>
            {strings.stages[stage]}
          </li>
        ))}
      </ol>
      <p class="sr-only" role="status">
        {drill.state === "finished" ? strings.outcomes[drill.outcome] : strings.stages[drill.state]}
      </p>
      {drill.state === "broken" && (
        <Repair drill={drill} isChecking={state.working === "checking"} />
      )}
      {drill.state === "repaired" && <NameCauses choices={drill.choices} />}
      {drill.state === "finished" && <Debrief drill={drill} />}
    </article>
  );
}

/** Renders the time spent on a drill, or left in an exam, by the cluster's clock. */
function Timer({
  drill: { state, elapsedMs, exam },
  receivedMs,
}: {
  drill: DrillView;
  receivedMs: number;
}) {
  const { deps } = useDashboard();
  const strings = useDrillTexts();
  const [ticks, setTicks] = useState(0);
  const isCountdown = exam !== undefined;
  const isRunning = state !== "finished";
  useEffect(
    () => (isRunning ? deps.after(TICK_MS, () => setTicks(ticks + 1)) : undefined),
    [ticks, isRunning],
  );
  const passedMs = isRunning ? Math.max(0, deps.now() - receivedMs) : 0;
  const shownMs = isCountdown ? Math.max(0, exam.remainingMs - passedMs) : elapsedMs + passedMs;
  return (
    <p role="timer" data-hurry={isCountdown && shownMs < HURRY_MS}>
      <b>{minutesAndSeconds(shownMs)}</b>{" "}
      <small>{isCountdown ? strings.timeLeft : strings.elapsed}</small>
    </p>
  );
}
