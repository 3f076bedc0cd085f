import { usePage, useTexts } from "../state/context.ts";
import { PanelHeader } from "./panel-header.tsx";

/** The command that starts a cluster with real machines. */
const START = "npm start";

/** Says of a part of the page that it needs more than a cluster in the browser, and how to get that. */
export function AtHome({ of }: { of: "experiments" }) {
  const { page, [of]: words } = useTexts();
  return (
    <>
      <PanelHeader title={page[of]} />
      <p>{words.about}</p>
      <StartAtHome about={page.atHome} />
    </>
  );
}

/** The command that brings up real machines, with a sentence about what needs them. */
export function StartAtHome({ about }: { about: string }) {
  const { ports } = usePage();
  const { page } = useTexts();
  return (
    <>
      <p class="note">{about}</p>
      <p>
        <code>{START}</code>{" "}
        <button type="button" class="shell" onClick={() => ports.copy(START)}>
          {page.copy}
        </button>
      </p>
    </>
  );
}
