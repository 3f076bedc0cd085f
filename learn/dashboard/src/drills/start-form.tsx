import type { Drills as DrillsState, DrillView } from "@flotilla/exercises/drills/view.ts";
import { useState } from "preact/hooks";
import { StudentResults } from "../labs/student-results.tsx";
import { StartLocalCluster } from "../panel/local-cluster.tsx";
import { useDashboard } from "../state/context.ts";
import { useDrillTexts } from "./texts.ts";

type Level = DrillView["level"];
const LEVELS: readonly Level[] = [1, 2, 3];

/** Chooses the level and topic of a drill, and shows the learner's progress in each topic. */
export function StartForm({ state: { topics, student } }: { state: DrillsState }) {
  const { drills, deps } = useDashboard();
  const strings = useDrillTexts();
  const [level, setLevel] = useState<Level>(1);
  const [topic, setTopic] = useState("");
  const [seedText, setSeedText] = useState("");
  const seed = seedText === "" ? {} : { seed: Number(seedText) };

  const start = (event: Event) => {
    event.preventDefault();
    drills.send({ action: "start", level, ...(topic && { topic }), ...seed });
  };

  const total = (field: "solved" | "available") => topics.reduce((sum, row) => sum + row[field], 0);
  const rows = [
    { name: "", title: strings.anyTopic, solved: total("solved"), available: total("available") },
    ...topics,
  ];

  return (
    <>
      <p>{strings.about}</p>
      <form class="drill-form" onSubmit={start}>
        <fieldset class="levels">
          <legend>{strings.levelLabel}</legend>
          {LEVELS.map((each) => (
            <label key={each}>
              <input
                type="radio"
                name="level"
                checked={each === level}
                onChange={() => setLevel(each)}
              />
              <b>{strings.level(each)}</b> <small>{strings.levels[each]}</small>
            </label>
          ))}
        </fieldset>
        <fieldset class="topics">
          <legend>
            {strings.topicLabel} <small>{strings.topicHint}</small>
          </legend>
          {rows.map(({ name, title, solved, available }) => (
            <label key={name}>
              <input
                type="radio"
                name="topic"
                checked={name === topic}
                disabled={available === 0}
                onChange={() => setTopic(name)}
              />
              {title} {available > 0 && <small>{`${solved}/${available}`}</small>}
            </label>
          ))}
        </fieldset>
        <div class="actions">
          <button type="submit" class="primary">
            {strings.start}
          </button>
          <label class="seed" title={strings.seedHint}>
            {strings.seedLabel}
            <input
              inputMode="numeric"
              pattern="[0-9]{1,6}"
              placeholder={strings.random}
              value={seedText}
              onInput={(event) => setSeedText(event.currentTarget.value.trim())}
            />
          </label>
        </div>
      </form>
      <section class="exam-offer">
        <div>
          <h3>{strings.exam}</h3>
          <p class="note">{strings.examAbout}</p>
        </div>
        <button
          type="button"
          class="shell"
          onClick={() => drills.send({ action: "start", exam: true, ...seed })}
        >
          {strings.startExam}
        </button>
      </section>
      {deps.speedControl && topics.some(({ causes, available }) => available < causes) && (
        <StartLocalCluster about={strings.needsLocalCluster} />
      )}
      <StudentResults
        student={student}
        hint={strings.studentHint}
        resultsHint={strings.resultsHint}
        send={drills.send}
      />
    </>
  );
}
