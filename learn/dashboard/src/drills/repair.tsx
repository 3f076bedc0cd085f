import { POINTS } from "@flotilla/exercises/drills/journal.ts";
import type { CheckRow, DrillView } from "@flotilla/exercises/drills/view.ts";
import { useEffect, useRef, useState } from "preact/hooks";
import { Sentence, Text } from "../labs/text.tsx";
import { useDashboard } from "../state/context.ts";
import { CopyLink } from "./copy-link.tsx";
import { useDrillTexts } from "./texts.ts";

/** Renders the ticket of a broken cluster, with the hints and the last check. */
export function Repair({ drill, isChecking }: { drill: DrillView; isChecking: boolean }) {
  const strings = useDrillTexts();
  const { ticket, application, hints, lastCheck } = drill;
  const hintList = useScrollOnChange<HTMLDivElement>(hints.length);
  const checkResult = useScrollOnChange<HTMLDivElement>(isChecking);

  return (
    <>
      <section class="ticket" aria-label={strings.ticket}>
        <h4>{strings.ticket}</h4>
        {ticket.map((paragraph) => (
          <Text key={paragraph} of={paragraph} />
        ))}
      </section>
      <details open>
        <summary>{strings.application}</summary>
        <Text of={application} />
      </details>
      <div ref={hintList} role="log" aria-label={strings.hints}>
        {hints.map((hint, i) => (
          <p key={i} class="lab-hint">
            <b>{strings.hintNumber(i + 1)}</b> <Sentence of={hint} />
          </p>
        ))}
      </div>
      <div ref={checkResult} class="check" aria-live="polite">
        {isChecking ? (
          <p class="note busy">{strings.checking}</p>
        ) : (
          lastCheck && <CheckResult checks={lastCheck} />
        )}
      </div>
      <Actions drill={drill} isChecking={isChecking} />
    </>
  );
}

/** Returns the ref of an element that is scrolled into view whenever `value` changes. */
function useScrollOnChange<T extends HTMLElement>(value: unknown) {
  const element = useRef<T>(null);
  const before = useRef(value);
  useEffect(() => {
    if (value !== before.current) element.current?.scrollIntoView({ block: "nearest" });
    before.current = value;
  }, [value]);
  return element;
}

function CheckResult({ checks }: { checks: readonly CheckRow[] }) {
  const strings = useDrillTexts();
  const stage = checks.find(({ passed }) => !passed)?.stage;
  if (!stage) return null;
  return (
    <>
      <h4>{strings.failedAt[stage]}</h4>
      <ul>
        {checks
          .filter((check) => check.stage === stage)
          .map(({ text, passed }) => (
            <li key={text} data-passed={passed}>
              <span class="sr-only">{passed ? strings.passed : strings.failed}: </span>
              <Sentence of={text} />
            </li>
          ))}
      </ul>
    </>
  );
}

/**
 * Renders the drill's buttons, which stay at the bottom of the panel. Those that discard work ask
 * for confirmation.
 */
function Actions({ drill, isChecking }: { drill: DrillView; isChecking: boolean }) {
  const { drills } = useDashboard();
  const strings = useDrillTexts();
  const [asked, setAsked] = useState<"give-up" | "reset">();
  const isBusy = isChecking || drills.isPending.value;

  const send = (action: "check" | "hint" | "give-up" | "reset") => {
    if (isBusy) return;
    setAsked(undefined);
    drills.send({ action });
  };

  const askButton = (action: "give-up" | "reset") => (
    <button
      type="button"
      class="quiet"
      aria-expanded={asked === action}
      onClick={() => setAsked(asked === action ? undefined : action)}
    >
      {strings.ask[action].button}
    </button>
  );

  return (
    <footer class="drill-actions">
      <div class="actions">
        <button type="button" class="primary" aria-disabled={isBusy} onClick={() => send("check")}>
          {strings.check} <small>{strings.checkCost(POINTS.rejection)}</small>
        </button>
        {!drill.exam && (
          <button
            type="button"
            aria-disabled={isBusy || !drill.hasMoreHints}
            onClick={() => drill.hasMoreHints && send("hint")}
          >
            {strings.hint}{" "}
            <small>
              {drill.hasMoreHints ? strings.hintCost(POINTS.hint) : strings.noMoreHints}
            </small>
          </button>
        )}
      </div>
      <div class="actions">
        <CopyLink />
        {askButton("reset")}
        {askButton("give-up")}
      </div>
      {asked && (
        <div class="actions confirm">
          <p role="alert">{strings.ask[asked].question}</p>
          <button type="button" class="broken" aria-disabled={isBusy} onClick={() => send(asked)}>
            {strings.ask[asked].confirm}
          </button>
        </div>
      )}
    </footer>
  );
}
