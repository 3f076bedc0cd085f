import { useDashboard, useTexts } from "../state/context.ts";

/** The playground's navigation links. */
export function PlaygroundLinks() {
  const dashboard = useDashboard();
  const { site, guide } = useTexts();
  return (
    <nav class="site" aria-label={site.title}>
      <span>{site.about}</span>
      {dashboard.deps.hasGuide && !dashboard.isGuided.value && (
        <button type="button" onClick={() => dashboard.openGuide()}>
          {guide.title}
        </button>
      )}
      <a href="docs/guides/labs.html">{site.labs}</a>
      <a href="docs/index.html">{site.docs}</a>
      <a href="docs/results/conformance.html">{site.conformance}</a>
      <a href="example.html">{site.embed}</a>
    </nav>
  );
}
