import { applyFrame, type RequestServed, type Table } from "@flotilla/recording";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { Player, usePlayback } from "../replay/player.tsx";
import { useDashboard, useTexts } from "../state/context.ts";
import { eventSentence } from "../text/event-sentence.ts";
import { componentName, getDisplayName } from "../text/names.ts";
import { ACTORS, type PathStep, traceRequestPath } from "./path.ts";

/** Follows a request from component to component. */
export function RequestPath({ request, close }: { request: RequestServed; close(): void }) {
  const dashboard = useDashboard();
  const texts = useTexts();
  const heading = useRef<HTMLHeadingElement>(null);

  // The leaders may have changed since the request.
  const [table, setTable] = useState<Table>();
  useEffect(() => {
    heading.current?.focus({ preventScroll: true });
    dashboard.requests.table(request.at).then(
      (frame) => setTable(applyFrame(new Map(), frame)),
      (error: Error) => {
        dashboard.answer.value = { ok: false, message: error.message };
        close();
      },
    );
  }, [request]);

  const version = dashboard.eventsVersion.value;
  const steps = useMemo(
    () => table && traceRequestPath(request, dashboard.events.all, table),
    [table, version],
  );

  return (
    <section class="request-path" aria-label={texts.details.trace}>
      <header>
        <h2 ref={heading} tabIndex={-1}>
          {eventSentence(request, texts)}
        </h2>
        <button type="button" class="shell" onClick={close}>
          {texts.workloads.back}
        </button>
      </header>
      {steps ? (
        <Lanes request={request} steps={steps} />
      ) : (
        <p class="note">{texts.details.traceWait}</p>
      )}
    </section>
  );
}

/** Renders a sequence diagram, with a column for each component and a row for each step. */
function Lanes({ request, steps }: { request: RequestServed; steps: readonly PathStep[] }) {
  const texts = useTexts();
  const playback = usePlayback(
    steps.map((step) =>
      texts.workloads.steps[step.what]({
        name: getDisplayName(step.subject, texts),
        node: step.node ?? "",
        request,
      }),
    ),
    request.id,
  );

  const start = steps[0]?.at ?? 0;
  const current = steps[playback.index];

  return (
    <>
      <Player
        playback={playback}
        elapsedMs={Math.max(...steps.slice(0, playback.index + 1).map(({ at }) => at)) - start}
      />
      <ul class="actors">
        {ACTORS.map((actor) => (
          <li key={actor} data-current={actor === current?.actor}>
            <b>{componentName(actor, texts)}</b>{" "}
            <small>{steps.find((step) => step.actor === actor)?.actorNode}</small>
          </li>
        ))}
      </ul>
      <ol class="lanes">
        {steps.map(({ what, actor }, i) => {
          const to = ACTORS.indexOf(actor);
          const from = ACTORS.indexOf(steps[i - 1]?.actor ?? actor);
          return (
            <li key={what} data-reached={i <= playback.index}>
              {from !== to && (
                <i
                  style={{
                    gridColumn: `${2 * Math.min(from, to) + 2} / ${2 * Math.max(from, to) + 2}`,
                  }}
                />
              )}
              <button
                type="button"
                aria-current={i === playback.index ? "step" : undefined}
                style={{ gridColumn: `${2 * to + 1} / span 2` }}
                onClick={() => playback.goTo(i)}
              >
                {texts.steps[what]}
              </button>
            </li>
          );
        })}
      </ol>
      <p class="note">{texts.workloads.causality}</p>
    </>
  );
}
