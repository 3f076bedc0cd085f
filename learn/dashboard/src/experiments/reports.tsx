import type { ExperimentReport } from "@flotilla/recording";
import type { ComponentChildren } from "preact";
import { useTexts } from "../state/context.ts";

const LIMIT = 50;

export function Reports({ reports }: { reports: readonly ExperimentReport[] | undefined }) {
  const { experiments: strings, details, locale } = useTexts();
  return (
    <details>
      <summary>{strings.former}</summary>
      {!reports && <p class="note">{details.loading}</p>}
      {reports?.length === 0 && <p class="note">{strings.none}</p>}
      <ul class="experiments">
        {reports?.slice(0, LIMIT).map(({ experiment, date, verdict, page }) => (
          <li key={page}>
            <ReportLink page={page}>
              {experiment} <small>{new Date(date).toLocaleString(locale)}</small>
            </ReportLink>
            <Verdict verdict={verdict} />
          </li>
        ))}
      </ul>
    </details>
  );
}

export const ReportLink = ({ page, children }: { page: string; children: ComponentChildren }) => (
  <a href={`report?page=${encodeURIComponent(page)}`} target="_blank" rel="noreferrer">
    {children}
  </a>
);

export function Verdict({ verdict }: { verdict: string }) {
  const { experiments: strings } = useTexts();
  return (
    <span class="badge" data-verdict={verdict}>
      {strings.verdicts[verdict] ?? verdict}
    </span>
  );
}
