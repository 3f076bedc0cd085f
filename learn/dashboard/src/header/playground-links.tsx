import { useDashboard, useTexts } from "../state/context.ts";

/** Renders the playground's navigation links. */
export function PlaygroundLinks() {
  const dashboard = useDashboard();
  const { playground, guide } = useTexts();
  return (
    <nav class="playground-links" aria-label={playground.title}>
      <span>{playground.about}</span>
      {dashboard.deps.hasGuide && !dashboard.isGuided.value && !dashboard.isLocked.value && (
        <button type="button" onClick={() => dashboard.openGuide()}>
          {guide.title}
        </button>
      )}
      <a href="docs/getting-started.html">{playground.install}</a>
      <a href="docs/index.html">{playground.docs}</a>
      <a href="docs/results/conformance.html">{playground.conformance}</a>
      <a href="example.html">{playground.embed}</a>
      {dashboard.deps.sourceUrl && <a href={dashboard.deps.sourceUrl}>{playground.source}</a>}
    </nav>
  );
}
