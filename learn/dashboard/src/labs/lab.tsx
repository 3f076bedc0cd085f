import type { Classroom } from "@flotilla/exercises/labs/classroom.ts";
import type { LabView } from "@flotilla/exercises/labs/view.ts";
import { useEffect, useRef } from "preact/hooks";
import { useDashboard, useTexts } from "../state/context.ts";
import { CurrentStep } from "./current-step.tsx";
import { DoneStep } from "./done-step.tsx";
import { NextLab } from "./lab-card.tsx";
import { Text } from "./text.tsx";
import { useCatalog } from "./use-catalog.ts";

/** Renders the lab in progress: completed steps and the current one. */
export function Lab({ lab, classroom }: { lab: LabView; classroom: Classroom }) {
  const dashboard = useDashboard();
  const { labs: strings } = useTexts();
  const { title, intro, steps, count, minutes } = lab;
  const { next, start } = useCatalog(classroom.labs, lab.name);
  const done = steps.filter(({ result }) => result);
  const currentStep = steps.find(({ result }) => !result);

  const latest = useRef<HTMLDivElement>(null);
  const before = useRef(done.length);
  // Scroll to the result of the last step, which is followed by the next step.
  useEffect(() => {
    if (done.length > before.current) {
      latest.current?.scrollIntoView({ block: "start", behavior: "smooth" });
    }
    before.current = done.length;
  }, [done.length]);

  return (
    <article class="lab">
      <h3>{title}</h3>
      {classroom.isIncomplete && <p class="problem">{strings.incomplete}</p>}
      <details open={done.length === 0}>
        <summary>{strings.intro}</summary>
        <Text of={intro} />
      </details>
      {done.map((step, i) => (
        <div key={i} ref={i === done.length - 1 ? latest : undefined}>
          <DoneStep step={step} isOpen={i === done.length - 1} />
        </div>
      ))}
      <p class="sr-only" role="status">
        {currentStep
          ? strings.step(done.length + 1, count, currentStep.title)
          : strings.finished(minutes ?? "")}
      </p>
      {currentStep && !classroom.isIncomplete && (
        <CurrentStep key={done.length} step={currentStep} number={done.length + 1} count={count} />
      )}
      {minutes && <p class="finished">{strings.finished(minutes)}</p>}
      {minutes && next && !classroom.working && <NextLab lab={next} onStart={() => start(next)} />}
      <div class="actions">
        <button
          type="button"
          disabled={classroom.working !== undefined}
          onClick={() => dashboard.labs.send({ action: "stop" })}
        >
          {strings.stop}
        </button>
        <button
          type="button"
          disabled={classroom.working !== undefined}
          onClick={() => dashboard.labs.send({ action: "reset" })}
        >
          {strings.reset}
        </button>
      </div>
      <p class="note">{strings.stopHint}</p>
    </article>
  );
}
