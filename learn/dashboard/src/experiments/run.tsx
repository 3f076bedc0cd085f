import type { ExperimentRun } from "@flotilla/recording";
import { useEffect, useRef } from "preact/hooks";
import { useDashboard, useTexts } from "../state/context.ts";
import { LiveReport } from "./live-report.tsx";
import { parseOutcome } from "./outcome.ts";
import { ReportLink, Verdict } from "./reports.tsx";

/** Renders the running or most recent experiment: its output so far, then its verdict. */
export function Run({ run: { running, text, view } }: { run: ExperimentRun }) {
  const dashboard = useDashboard();
  const { experiments: strings, details } = useTexts();
  const section = useRef<HTMLElement>(null);
  const output = useRef<HTMLPreElement>(null);

  // The user may have scrolled this section out of view to start the experiment.
  useEffect(() => {
    if (running) section.current?.scrollIntoView({ block: "nearest" });
  }, [running?.since]);
  useEffect(() => {
    if (output.current) output.current.scrollTop = output.current.scrollHeight;
  }, [text]);

  if (!running && !text) return null;
  const { name, verdict, report } = parseOutcome(text);

  return (
    <section class="run" ref={section}>
      <h3>
        {running ? running.experiment : strings.last(name)}{" "}
        {!running && verdict && <Verdict verdict={verdict} />}
      </h3>
      <div class="actions">
        {running && (
          <button type="button" class="broken" onClick={() => dashboard.stopExperiment()}>
            {strings.stop}
          </button>
        )}
        {!running && report && <ReportLink page={report}>{strings.report}</ReportLink>}
      </div>
      {view && <LiveReport view={view} />}
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: long texts are scrolled by keyboard, too */}
      <pre ref={output} role="log" aria-label={strings.output} tabIndex={0}>
        {text || details.loading}
      </pre>
    </section>
  );
}
