import { usePage, useTexts } from "../state/context.ts";

/** The playground's navigation links. */
export function SiteLinks() {
  const page = usePage();
  const { site, guide } = useTexts();
  return (
    <nav class="site" aria-label={site.title}>
      <span>{site.about}</span>
      {page.ports.hasGuide && !page.isGuided.value && (
        <button type="button" onClick={() => page.openGuide()}>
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
