import type { DrillView } from "@flotilla/exercises/drills/view.ts";
import { Sentence, Text } from "../labs/text.tsx";
import { useDashboard, useTexts } from "../state/context.ts";
import { Commands } from "../terminal/commands.tsx";
import { CopyLink } from "./copy-link.tsx";
import { minutesAndSeconds, useDrillTexts } from "./texts.ts";

type Finished = Extract<DrillView, { state: "finished" }>;

/** Shows what was broken, how to repair it, and what the learner did. */
export function Debrief({ drill }: { drill: Finished }) {
  const { drills } = useDashboard();
  const strings = useDrillTexts();
  const { labs } = useTexts();
  const { outcome, debrief, exam } = drill;

  return (
    <>
      {exam?.result && (
        <section class="outcome" data-good={exam.result.passed}>
          <h4>{strings.examResult(exam.result.passed, exam.result.percent)}</h4>
          {exam.result.domains.map(({ name, title, percent, labs: weak }) => (
            <p key={name}>
              {title}: <b>{percent}%</b> {weak.length > 0 && strings.weakDomain(weak.join(", "))}
            </p>
          ))}
        </section>
      )}
      <section class="outcome" data-good={outcome === "solved"}>
        <h4>{strings.outcomes[outcome]}</h4>
        {debrief.wrongChoices.map((title) => (
          <p key={title}>
            {strings.wrongChoice} <Sentence of={title} />
          </p>
        ))}
      </section>
      {debrief.causes.map((cause) => (
        <Cause
          key={cause.name}
          cause={cause}
          isMissed={outcome === "misdiagnosed" && !cause.named}
        />
      ))}
      <History drill={drill} />
      <footer class="drill-actions">
        <div class="actions">
          {!exam?.result && (
            <button type="button" class="primary" onClick={() => drills.send({ action: "next" })}>
              {exam ? strings.nextInExam(exam.number + 1, exam.count) : strings.next}
            </button>
          )}
          <button
            type="button"
            title={strings.stopHint}
            onClick={() => drills.send({ action: "stop" })}
          >
            {exam ? strings.stopExam : strings.stop}
          </button>
        </div>
        <div class="actions">
          <CopyLink />
          {!exam && (
            <button type="button" class="quiet" onClick={() => drills.send({ action: "reset" })}>
              {strings.again}
            </button>
          )}
          <button type="button" class="quiet" onClick={() => drills.send({ action: "results" })}>
            {labs.results}
          </button>
        </div>
      </footer>
    </>
  );
}

function Cause({
  cause,
  isMissed,
}: {
  cause: Finished["debrief"]["causes"][number];
  isMissed: boolean;
}) {
  const strings = useDrillTexts();
  const { title, explanation, solution, source } = cause;

  return (
    <section class="cause">
      <small>{isMissed ? strings.missedCause : strings.cause}</small>
      <h4>
        <Sentence of={title} />
      </h4>
      <Text of={explanation} />
      {cause.break !== "" && (
        <details>
          <summary>{strings.howItBroke}</summary>
          <pre>{cause.break.trim()}</pre>
        </details>
      )}
      <details>
        <summary>{strings.solution}</summary>
        <Commands text={solution.trim()} />
      </details>
      <p class="note">
        {strings.source}{" "}
        {source.url ? (
          <a href={source.url} target="_blank" rel="noreferrer">
            {source.title}
          </a>
        ) : (
          source.title
        )}
      </p>
    </section>
  );
}

/** Renders the learner's actions. Each shows the cluster as it was just before. */
function History({ drill: { startedMs, debrief } }: { drill: Finished }) {
  const { selectedTime } = useDashboard();
  const strings = useDrillTexts();
  const actions: Finished["debrief"]["actions"] = [
    { atMs: startedMs, text: strings.ticketArrived },
    ...debrief.actions,
  ];
  return (
    <section>
      <h4>{strings.whatYouDid}</h4>
      <p class="note">{strings.replayHint}</p>
      <ol class="event-list">
        {actions.map(({ atMs, text, failed }, i) => (
          <li key={i} data-failed={failed}>
            <button type="button" onClick={() => (selectedTime.value = atMs)}>
              <time>{minutesAndSeconds(atMs - startedMs)}</time> {text}{" "}
              {failed && <small>{strings.failed}</small>}
            </button>
          </li>
        ))}
      </ol>
    </section>
  );
}
