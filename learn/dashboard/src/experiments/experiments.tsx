import type { ExperimentFile, ExperimentReport, ExperimentRun } from "@flotilla/recording";
import { useEffect, useState } from "preact/hooks";
import { PanelHeader } from "../panel/panel-header.tsx";
import { useDashboard, useTexts } from "../state/context.ts";
import { Reports } from "./reports.tsx";
import { Run } from "./run.tsx";

const POLL_INTERVAL_MS = 1000;

/** Renders the available experiments, the latest run, and past reports. */
export function Experiments() {
  const dashboard = useDashboard();
  const texts = useTexts();
  const { experiments: strings } = texts;
  const [files, setFiles] = useState<readonly ExperimentFile[]>();
  const [reports, setReports] = useState<readonly ExperimentReport[]>();
  const [run, setRun] = useState<ExperimentRun>({ text: "" });
  const isRunning = run.running !== undefined;

  // Ignore errors and keep the last state: the dashboard already shows when flotillad is
  // unreachable.
  const ignore = () => {};
  useEffect(() => void dashboard.requests.experiments().then(setFiles, ignore), []);
  useEffect(() => {
    if (!isRunning) dashboard.requests.reports().then(setReports, ignore);
  }, [isRunning]);

  useEffect(() => {
    let isMounted = true;
    let cancel = () => {};

    const poll = async () => {
      await dashboard.requests.experiment().then((found) => isMounted && setRun(found), ignore);
      if (isMounted) cancel = dashboard.deps.after(POLL_INTERVAL_MS, poll);
    };

    void poll();
    return () => {
      isMounted = false;
      cancel();
    };
  }, []);

  const isLive = dashboard.selectedTime.value === undefined;
  return (
    <>
      <PanelHeader title={texts.page.experiments} />
      <p class="note">{isLive ? strings.about : strings.past}</p>
      {files?.length === 0 && <p class="note">{strings.missing}</p>}
      <Run run={run} />
      <Reports reports={reports} />
      {isLive && files && files.length > 0 && (
        <section>
          <ul class="experiments">
            {files.map(({ file, name, description }) => (
              <li key={file}>
                <span>
                  <strong>{name}</strong> {description}
                </span>
                <button
                  type="button"
                  disabled={isRunning}
                  aria-label={`${strings.start}: ${name}`}
                  onClick={() => dashboard.startExperiment({ file })}
                >
                  {strings.start}
                </button>
              </li>
            ))}
          </ul>
          <label class="file">
            {strings.file}{" "}
            <input
              type="file"
              accept=".yaml,.yml"
              disabled={isRunning}
              onChange={async ({ currentTarget: field }) => {
                const [file] = field.files ?? [];
                if (file) await dashboard.startExperiment({ text: await file.text() });
                // reset, so that selecting the same file again fires a change event
                field.value = "";
              }}
            />
          </label>
        </section>
      )}
    </>
  );
}
