import { useEffect } from "preact/hooks";
import { useDashboard, useTexts } from "../state/context.ts";
import { Lab } from "./lab.tsx";
import { LabList } from "./lab-list.tsx";
import { Sentence } from "./text.tsx";

/** Renders the list of labs, or the lab in progress. */
export function Labs() {
  const dashboard = useDashboard();
  const texts = useTexts();
  const isFile = dashboard.end !== undefined;
  useEffect(() => {
    if (!isFile) dashboard.labs.follow(texts);
  }, [texts]);
  useEffect(() => () => dashboard.labs.leave(), []);
  if (!isFile) return <Content />;
  return (
    <p class="note">
      <Sentence of={texts.labs.noneInFile} />
    </p>
  );
}

function Content() {
  const { labs: strings, details } = useTexts();
  const classroom = useDashboard().labs.classroom.value;
  if (!classroom) return <p class="note">{details.loading}</p>;
  if (classroom.labs.length === 0) return <p class="note">{strings.none}</p>;
  const { lab, working } = classroom;
  return (
    <>
      <p class={working ? "note busy" : "sr-only"} role="status">
        {working && strings.working[working]}
      </p>
      {lab && working !== "preparing" && <Lab lab={lab} classroom={classroom} />}
      {!lab && !working && <LabList classroom={classroom} />}
    </>
  );
}
