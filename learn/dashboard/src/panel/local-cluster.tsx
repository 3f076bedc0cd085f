import { useDashboard, useTexts } from "../state/context.ts";
import { PanelHeader } from "./panel-header.tsx";

/** The command that starts a cluster with real nodes. */
const START = "npm start";

/** Explains that a panel needs a local cluster rather than the playground, and how to start one. */
export function LocalClusterRequired({ of }: { of: "experiments" }) {
  const { page, [of]: strings } = useTexts();
  return (
    <>
      <PanelHeader title={page[of]} />
      <p>{strings.about}</p>
      <StartLocalCluster about={page.needsLocalCluster} />
    </>
  );
}

/** Renders the command that starts a local cluster, with the reason why it is needed. */
export function StartLocalCluster({ about }: { about: string }) {
  const { deps } = useDashboard();
  const { page } = useTexts();
  return (
    <>
      <p class="note">{about}</p>
      <p>
        <code>{START}</code>{" "}
        <button type="button" class="shell" onClick={() => deps.copy(START)}>
          {page.copy}
        </button>
      </p>
    </>
  );
}
