import type { ExperimentView } from "@flotilla/recording";
import { useEffect, useRef } from "preact/hooks";

/**
 * Renders the timeline and the findings, as the experiment itself has drawn them for its report. A
 * shadow root keeps the two style sheets apart. The experiment escapes all text, and the
 * Content-Security-Policy would block any script.
 */
export function LiveReport({ view: { style, html } }: { view: ExperimentView }) {
  const host = useRef<HTMLDivElement>(null);
  const root = () =>
    host.current && (host.current.shadowRoot ?? host.current.attachShadow({ mode: "open" }));
  useEffect(() => {
    const sheet = new CSSStyleSheet();
    sheet.replaceSync(style);
    const shadow = root();
    if (shadow) shadow.adoptedStyleSheets = [sheet];
  }, [style]);
  useEffect(() => {
    const shadow = root();
    if (shadow) shadow.innerHTML = html;
  }, [html]);
  return <div class="live-report" lang="en" ref={host} />;
}
