// During a drill, the cluster is broken on purpose. The usual start would name the edited files,
// undo some causes, and then fail with a diagnosis. So it only powers the nodes on.

import { existsSync } from "node:fs";
import { Steps } from "@flotilla/control";
import { getLockFile } from "@flotilla/recording/drill-api.ts";
import { launch } from "./bring-up.ts";
import { type Context, saveDesiredState } from "./context.ts";

export const isDuringDrill = ({ cluster }: Context): boolean =>
  existsSync(getLockFile(cluster.layout.state));

/** Starts the nodes that aren't marked as down, without repairing or checking anything. */
export async function powerOnForDrill(context: Context, steps: Steps): Promise<void> {
  const { cluster, deps } = context;
  saveDesiredState(cluster, "running");
  await steps.step("start", "Powering on the nodes", async () => {
    await launch(context, { steps: new Steps(deps.clock, () => {}) });
    await cluster.hollow.start();
    await cluster.openPorts();
  });
  steps.info(
    "A drill is open, so nothing was repaired or checked. Continue with: flotilla drill status",
  );
}
