import type { LabRow } from "@flotilla/exercises/labs/classroom.ts";
import { useTexts } from "../state/context.ts";
import { Sentence } from "./text.tsx";

/**
 * Renders a lab's title, what it teaches, its level and duration, and the learner's progress.
 * @param obstacle why it can't run here
 */
export function LabCard({ lab, obstacle }: { lab: LabRow; obstacle?: string }) {
  const { labs: strings } = useTexts();
  const { number, title, summary, level, minutes, done, steps } = lab;
  const progress =
    done === steps ? `✓ ${strings.completed}` : done > 0 && strings.progress(done, steps);
  return (
    <div class="lab-card">
      <strong>{[number.replace(/^0+/, ""), title].filter(Boolean).join(". ")}</strong>
      {summary && (
        <p>
          <Sentence of={summary} />
        </p>
      )}
      <small>
        {[level, strings.minutes(minutes), progress, obstacle].filter(Boolean).join(" · ")}
      </small>
    </div>
  );
}

/** Renders the lab that the learner should do next. */
export function NextLab({ lab, onStart }: { lab: LabRow; onStart: () => void }) {
  const { labs: strings } = useTexts();
  return (
    <section class="next-lab" aria-label={strings.next}>
      <small>{strings.next}</small>
      <LabCard lab={lab} />
      <button type="button" onClick={onStart}>
        {strings.startNext}
      </button>
    </section>
  );
}
