import type { Explanation, ObjectRef } from "@flotilla/recording";
import { Loaded } from "../panel/loaded.tsx";
import { useDashboard, useTexts } from "../state/context.ts";
import { Commands } from "../terminal/commands.tsx";
import { clockTime } from "../text/clock-time.ts";

/** Explains an object, like `flotilla why`. Without an object, lists the cluster's problems. */
export function Why({ of }: { of?: ObjectRef }) {
  const dashboard = useDashboard();
  const { why } = useTexts();
  // Explanations need a live cluster, and would solve a drill.
  if (
    dashboard.selectedTime.value !== undefined ||
    dashboard.end !== undefined ||
    dashboard.isLocked.value
  ) {
    return null;
  }
  return (
    <Loaded
      title={of ? why.title : why.cluster}
      of={JSON.stringify(of ?? {})}
      load={() => dashboard.requests.why(of)}
      show={(found) => <Explanations found={found} isCluster={!of} />}
    />
  );
}

type Evidence = Explanation["evidence"];

function EvidenceList({ of }: { of: Evidence }) {
  const { why, locale } = useTexts();
  return (
    <ul>
      {of.map((one) => (
        <li key={`${one.kind} ${one.name} ${one.text}`}>
          {why.evidence[one.kind]} <b>{one.name}</b>
          {one.atMs != null && `, ${clockTime(one.atMs, locale)}`}: {one.text}
        </li>
      ))}
    </ul>
  );
}

/** Renders the field managers, collapsed because the lists are long and rarely needed. */
function Owners({ of }: { of: Evidence }) {
  const { why } = useTexts();
  if (of.length === 0) return null;
  return (
    <details>
      <summary>{why.owners}</summary>
      <EvidenceList of={of} />
    </details>
  );
}

function Explanations({ found, isCluster }: { found: readonly Explanation[]; isCluster: boolean }) {
  const { why, locale } = useTexts();

  return (
    <>
      <ul class="why">
        {found.map(({ object, namespace, severity, text, evidence, similarCount, next }, at) => (
          <li key={at} data-severity={severity}>
            {object !== found[at - 1]?.object && (
              <strong>{[namespace, object].filter(Boolean).join(": ")}</strong>
            )}
            <p>
              {locale === "es" ? text.es : text.en}{" "}
              {similarCount > 0 && why.similarCount(similarCount)}
            </p>
            <EvidenceList of={evidence.filter(({ kind }) => kind !== "manager")} />
            <Owners of={evidence.filter(({ kind }) => kind === "manager")} />
            {next && severity !== "fact" && <Commands text={next} />}
          </li>
        ))}
      </ul>
      {found.every(({ severity }) => severity === "fact") && (
        <p class="note">{isCluster ? why.healthy : why.nothing}</p>
      )}
    </>
  );
}
