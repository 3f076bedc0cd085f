import type { StepView } from "@flotilla/exercises/labs/view.ts";
import { useTexts } from "../state/context.ts";
import { Sentence, Text } from "./text.tsx";

/** Renders a completed step: each prediction next to the actual result, and the explanation. */
export function DoneStep({
  step: { title, text, result },
  isOpen,
}: {
  step: StepView;
  isOpen: boolean;
}) {
  const { labs: strings } = useTexts();

  return (
    <details class="done" open={isOpen}>
      <summary>✓ {title}</summary>
      {result && result.predictions.length > 0 && (
        <dl>
          {result.predictions.map(({ question, answer, actual, right }) => (
            <div key={question} data-correct={right}>
              <dt>
                <Sentence of={question} />
              </dt>
              <dd>
                {strings.predicted} <b>{answer}</b>
              </dd>
              <dd>
                {strings.inYourRun} <b>{actual}</b>{" "}
                <span class="badge">{right ? strings.right : strings.different}</span>
              </dd>
            </div>
          ))}
        </dl>
      )}
      {result && <Text of={result.explanation} />}
      {/* A step can be complete before the learner has run the commands that show its effect. */}
      <details open={isOpen && text.includes("```")}>
        <summary>{strings.task}</summary>
        <Text of={text} />
      </details>
    </details>
  );
}
