import type { Drills as DrillsState } from "@flotilla/exercises/drills/view.ts";
import { useEffect, useRef } from "preact/hooks";
import { Sentence } from "../labs/text.tsx";
import { useDashboard, useTexts } from "../state/context.ts";
import type { DrillProblem } from "../state/drills.ts";
import { Drill } from "./drill.tsx";
import { LinkStart } from "./link-start.tsx";
import { StartForm } from "./start-form.tsx";
import { useDrillTexts } from "./texts.ts";

/** Renders the form that starts a drill, or the drill in progress. */
export function Drills() {
  const { drills } = useDashboard();
  const { locale, details } = useTexts();
  const strings = useDrillTexts();

  useEffect(() => drills.follow(locale), [locale]);
  useEffect(() => () => drills.leave(), []);

  const state = drills.state.value;
  const problem = drills.problem.value;
  const isChanging = state?.working === "preparing" || state?.working === "ending";

  return (
    <>
      {drills.notices.value.map((notice) => (
        <p key={notice} class="problem" role="alert">
          {notice}
        </p>
      ))}
      {problem && <Problem {...problem} />}
      {!state && !problem && <p class="note">{details.loading}</p>}
      <p class={isChanging ? "note busy" : "sr-only"} role="status">
        {state?.working && strings.working[state.working]}
      </p>
      {state && !isChanging && state.drill && <Drill drill={state.drill} state={state} />}
      {state && !isChanging && !state.drill && <NoDrill state={state} />}
    </>
  );
}

function NoDrill({ state }: { state: DrillsState }) {
  const { drills, deps } = useDashboard();
  const link = deps.scenario?.info.value.drill;
  if (state.isIncomplete) return <Incomplete />;
  if (link && !drills.hasBegun.value) return <LinkStart link={link} student={state.student} />;
  return drills.isPending.value && link ? null : <StartForm state={state} />;
}

/** Shows why a command failed. */
function Problem({ message, retry }: DrillProblem) {
  const { drills } = useDashboard();
  const strings = useDrillTexts();
  const element = useRef<HTMLDivElement>(null);
  useEffect(() => element.current?.scrollIntoView({ block: "nearest" }), [message]);
  return (
    <div class="problem" ref={element}>
      <p role="alert">
        <Sentence of={message.charAt(0).toUpperCase() + message.slice(1)} />
      </p>
      {retry && (
        <button type="button" onClick={() => drills.send(retry.command)}>
          {strings[retry.consent]}
        </button>
      )}
    </div>
  );
}

function Incomplete() {
  const { drills } = useDashboard();
  const strings = useDrillTexts();
  return (
    <>
      <p>{strings.incomplete}</p>
      <div class="actions">
        <button type="button" class="primary" onClick={() => drills.send({ action: "reset" })}>
          {strings.again}
        </button>
        <button type="button" onClick={() => drills.send({ action: "stop" })}>
          {strings.stop}
        </button>
      </div>
    </>
  );
}
