import type { QuestionView, StepView } from "@flotilla/exercises/labs/view.ts";
import { useState } from "preact/hooks";
import { useDashboard, useTexts } from "../state/context.ts";
import { Sentence, Text } from "./text.tsx";

/** Renders the learner's current step. */
export function CurrentStep({
  step,
  number,
  count,
}: {
  step: StepView;
  number: number;
  count: number;
}) {
  const dashboard = useDashboard();
  const { labs: strings } = useTexts();

  return (
    <section class="current-step">
      <h4>{strings.step(number, count, step.title)}</h4>
      <Text of={step.text} />
      {step.questions.length > 0 && <Questions questions={step.questions} />}
      <p class="note">{strings.noticed}</p>
      <div role="log" aria-label={strings.hints}>
        {step.hints.map((hint) => (
          <div key={hint} class="lab-hint">
            <Text of={hint} />
          </div>
        ))}
      </div>
      {step.hasMoreHints && (
        <div class="actions">
          <button type="button" onClick={() => dashboard.labs.send({ action: "hint" })}>
            {step.hints.length === 0 ? strings.hint : strings.anotherHint}
          </button>
        </div>
      )}
    </section>
  );
}

function Questions({ questions }: { questions: readonly QuestionView[] }) {
  const dashboard = useDashboard();
  const { labs: strings } = useTexts();
  const [typed, setTyped] = useState<Record<string, string>>({});

  const answer = (event: Event) => {
    event.preventDefault();
    for (const { name, answer } of questions) {
      const value = typed[name]?.trim();
      if (value && value !== answer) {
        dashboard.labs.send({ action: "answer", question: name, value });
      }
    }
  };

  return (
    <form class="questions" onSubmit={answer}>
      {questions.map((question) => {
        const { name, text, choices, answer, isWrong } = question;
        if (choices.length > 0) return <MultipleChoice key={name} question={question} />;
        // Hide the feedback while the answer is being edited.
        const isShown = (typed[name]?.trim() ?? answer) === answer;

        return (
          <label key={name}>
            <span>
              <Sentence of={text} />
            </span>
            <input
              value={typed[name] ?? answer ?? ""}
              autoComplete="off"
              aria-invalid={isWrong && isShown}
              onInput={({ currentTarget: field }) => setTyped({ ...typed, [name]: field.value })}
            />
            <Feedback question={question} isShown={isShown} />
          </label>
        );
      })}
      {questions.some(({ choices }) => choices.length === 0) && (
        <button type="submit">{strings.answer}</button>
      )}
    </form>
  );
}

/** Renders a button for each choice. A click answers the question. */
function MultipleChoice({ question }: { question: QuestionView }) {
  const dashboard = useDashboard();
  const { name, text, choices, answer, isWrong } = question;
  return (
    <fieldset class="choices" data-wrong={isWrong}>
      <legend>
        <Sentence of={text} />
      </legend>
      {choices.map((value) => (
        <button
          key={value}
          type="button"
          aria-pressed={value === answer}
          onClick={() => dashboard.labs.send({ action: "answer", question: name, value })}
        >
          {value}
        </button>
      ))}
      <Feedback question={question} isShown />
    </fieldset>
  );
}

function Feedback({
  question: { answer, isWrong, isPrediction },
  isShown,
}: {
  question: QuestionView;
  isShown: boolean;
}) {
  const { labs: strings } = useTexts();
  return (
    <small role="status">
      {answer !== undefined &&
        isShown &&
        (isWrong ? strings.wrong : isPrediction ? strings.noted : "✓")}
    </small>
  );
}
