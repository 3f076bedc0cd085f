import { useEffect, useRef } from "preact/hooks";
import { OwnSentence } from "../panel/own-sentence.tsx";
import { useDashboard, useTexts } from "../state/context.ts";
import { STEPS } from "./scenes.ts";
import { type GuideState, useGuide } from "./use-guide.ts";

/** Renders a guided tour that shows why etcd needs a quorum. */
export function Guide() {
  const dashboard = useDashboard();
  const { guide: strings, page: pageStrings } = useTexts();
  const guide = useGuide();
  const { at, step, roles, played } = guide;
  const texts = strings.steps[step.name];

  const heading = useRef<HTMLHeadingElement>(null);
  // Move focus here for keyboard and screen reader users.
  useEffect(() => {
    if (at > 0) heading.current?.focus({ preventScroll: true });
  }, [at]);

  return (
    <section
      class="guide"
      aria-label={strings.title}
      hidden={dashboard.selectedTime.value !== undefined}
    >
      <header>
        <h2>{strings.title}</h2>
        <small>{strings.progress(at + 1, STEPS.length)}</small>
        <button
          type="button"
          class="close"
          aria-label={`${pageStrings.close}: ${strings.title}`}
          onClick={() => dashboard.closeGuide()}
        >
          ✕
        </button>
      </header>
      <h3 ref={heading} tabIndex={-1}>
        {texts.title}
      </h3>
      {!played?.after && (
        <p>
          <OwnSentence of={texts.task(roles)} />
        </p>
      )}
      <div role="status">
        {played && !played.after && <p class="note">{strings.watch}</p>}
        {played?.after && (
          <p>
            <OwnSentence of={texts.result(played.before, played.after, played.choice)} />
          </p>
        )}
      </div>
      <div class="actions">
        {played?.after ? <After guide={guide} /> : <Choices guide={guide} />}
      </div>
    </section>
  );
}

/** Renders the choices of the current step. */
function Choices({ guide: { step, roles, played, isReady, begin } }: { guide: GuideState }) {
  const { steps } = useTexts().guide;
  return steps[step.name].choices(roles).map((label, choice) => (
    <button
      key={label}
      type="button"
      class="advance"
      aria-disabled={played !== undefined || !isReady}
      onClick={() => isReady && begin(choice)}
    >
      {label}
    </button>
  ));
}

/** Renders the navigation that follows a completed step. */
function After({ guide: { at, goTo } }: { guide: GuideState }) {
  const dashboard = useDashboard();
  const { guide: strings } = useTexts();
  const next = useRef<HTMLButtonElement>(null);

  // The focused button has been removed.
  useEffect(() => {
    if (document.activeElement === document.body) next.current?.focus({ preventScroll: true });
  }, []);

  if (at + 1 < STEPS.length) {
    return (
      <button type="button" class="advance" ref={next} onClick={() => goTo(at + 1)}>
        {strings.next}
      </button>
    );
  }

  return (
    <>
      <button
        type="button"
        class="advance"
        ref={next}
        onClick={() => (dashboard.panel.value = "labs")}
      >
        {strings.goOn}
      </button>
      <button type="button" onClick={() => goTo(0)}>
        {strings.again}
      </button>
    </>
  );
}
