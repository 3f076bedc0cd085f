import type { Classroom } from "@flotilla/labs/classroom.ts";
import { StartLocalCluster } from "../panel/local-cluster.tsx";
import { useDashboard, useTexts } from "../state/context.ts";

export function LabList({ classroom: { labs, student } }: { classroom: Classroom }) {
  const dashboard = useDashboard();
  /** Whether this cluster only exists in the browser. */
  const isSimulated = dashboard.deps.speedControl !== undefined;
  const { labs: strings } = useTexts();
  const { controlPlanes, workers } = dashboard.fleet.value;
  const start = (lab: string) => {
    dashboard.labs.send({ action: "start", lab });
    // Open a terminal for the lab's commands, without focusing it: the learner reads first.
    if (dashboard.terminals.value.length === 0) dashboard.openTerminal({ isQuiet: true });
  };
  return (
    <>
      <p class="note">{strings.about}</p>
      <ul class="experiments">
        {labs.map(({ number, name, title, minutes, needs, done, steps }) => {
          const isLargeEnough = controlPlanes.length >= needs.controlPlanes && workers.length >= needs.workers;
          const fits = isLargeEnough && !(needs.realNodes && isSimulated);
          const missing = isLargeEnough ? strings.needsRealNodes : strings.needs(needs.controlPlanes, needs.workers);
          const about = [strings.minutes(minutes), done > 0 && strings.progress(done, steps)].filter(Boolean).join(" · ");
          return (
            <li key={name}>
              <span>
                <strong>{[number.replace(/^0+/, ""), title].filter(Boolean).join(". ")}</strong> <small>{fits ? about : missing}</small>
              </span>
              <button type="button" disabled={!fits} aria-label={`${strings.start}: ${title}`} onClick={() => start(name)}>
                {strings.start}
              </button>
            </li>
          );
        })}
      </ul>
      {isSimulated && labs.some(({ needs }) => needs.realNodes) && <StartLocalCluster about={strings.needsLocalCluster} />}
      <label class="student">
        {strings.student}{" "}
        <input
          value={student}
          maxLength={100}
          onChange={({ currentTarget: field }) => {
            const name = field.value.trim();
            if (name) dashboard.labs.send({ action: "student", name });
            else field.value = student;
          }}
        />
        <small>{strings.studentHint}</small>
      </label>
      {labs.some(({ done }) => done > 0) && (
        <p class="results">
          <button type="button" onClick={() => dashboard.labs.send({ action: "results" })}>
            {strings.results}
          </button>{" "}
          <small>{strings.resultsHint}</small>
        </p>
      )}
    </>
  );
}
