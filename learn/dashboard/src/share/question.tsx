import { useDashboard, useTexts } from "../state/context.ts";

/** The question from the scenario link that opened this cluster. */
export function Question() {
  const { scenario } = useDashboard().deps;
  const { site } = useTexts();
  const { question, problem } = scenario?.info.value ?? {};
  if (problem)
    return (
      <p class="asked" role="alert" data-ok={false}>
        {site.cannot} {problem}
      </p>
    );
  if (!question) return null;
  return (
    <p class="asked">
      <small>{site.asks}</small>
      {question}
    </p>
  );
}
