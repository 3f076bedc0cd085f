import { useDashboard, useTexts } from "../state/context.ts";

/** Renders the question from the scenario link that opened this cluster. */
export function Question() {
  const { scenario } = useDashboard().deps;
  const { playground } = useTexts();
  const { question, problem } = scenario?.info.value ?? {};
  if (problem) {
    return (
      <p class="scenario-question" role="alert" data-ok={false}>
        {playground.cannot} {problem}
      </p>
    );
  }
  if (!question) return null;
  return (
    <p class="scenario-question">
      <small>{playground.task}</small>
      {question}
    </p>
  );
}
