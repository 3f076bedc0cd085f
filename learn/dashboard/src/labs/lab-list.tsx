import type { Classroom } from "@flotilla/exercises/labs/classroom.ts";
import { StartLocalCluster } from "../panel/local-cluster.tsx";
import { useDashboard, useTexts } from "../state/context.ts";
import { LabCard, NextLab } from "./lab-card.tsx";
import { StudentResults } from "./student-results.tsx";
import { useCatalog } from "./use-catalog.ts";

/** Renders the catalog: the suggested lab, and all labs by topic. */
export function LabList({ classroom: { labs, student } }: { classroom: Classroom }) {
  const dashboard = useDashboard();
  const { labs: strings } = useTexts();
  const { isSimulated, findObstacle, next, start } = useCatalog(labs);
  const topics = [...new Set(labs.map(({ topic }) => topic))];

  return (
    <>
      <p class="note">{strings.about}</p>
      {next && <NextLab lab={next} onStart={() => start(next)} />}
      {topics.map((topic) => (
        <section key={topic} class="lab-topic">
          <h3>{topic}</h3>
          <ul>
            {labs
              .filter((lab) => lab.topic === topic)
              .map((lab) => (
                <li key={lab.name}>
                  <LabCard lab={lab} obstacle={findObstacle(lab)} />
                  <button
                    type="button"
                    disabled={findObstacle(lab) !== undefined}
                    aria-label={`${strings.start}: ${lab.title}`}
                    onClick={() => start(lab)}
                  >
                    {strings.start}
                  </button>
                </li>
              ))}
          </ul>
        </section>
      ))}
      {isSimulated && labs.some(({ needs }) => needs.realNodes) && (
        <StartLocalCluster about={strings.needsLocalCluster} />
      )}
      <StudentResults
        student={student}
        hint={strings.studentHint}
        resultsHint={labs.some(({ done }) => done > 0) ? strings.resultsHint : undefined}
        send={dashboard.labs.send}
      />
    </>
  );
}
