import {
  findBuildCopy,
  hasOtherBuild,
  replaceBuild,
} from "@flotilla/cluster-client/cluster-build.ts";
import { display } from "@flotilla/cluster-client/command-context.ts";
import type { Context } from "@flotilla/cluster-client/context.ts";
import { connectDaemon, waitForDaemonExit } from "@flotilla/cluster-client/daemon.ts";
import type { Settings } from "@flotilla/cluster-client/settings.ts";
import { acceptsConnections } from "@flotilla/process/unix-socket.ts";
import { ControlService } from "@flotilla/rpc/control";

/** Tells the user if a cluster runs another build than this command. */
export function noteOtherBuild(context: Context, settings: Settings): void {
  if (!findBuildCopy(settings) || !hasOtherBuild(settings, context.hostEnv)) return;
  context.printErr(
    " • The cluster keeps its own build of Flotilla, which differs from this one. To restart it with this one, run: flotilla up --update-build\n",
  );
}

/** Stops a cluster and replaces its build, if that build differs from this command's. */
export async function updateBuild(context: Context, settings: Settings): Promise<void> {
  const { hostEnv, clock } = context;
  if (!hasOtherBuild(settings, hostEnv)) return;

  // The old build may be unable to start. The new one then stops what is left of the cluster.
  if (!(await acceptsConnections(settings.controlSocket))) {
    await replaceBuild(settings, hostEnv, clock);
  }
  const control = await connectDaemon(settings, hostEnv, clock);
  try {
    await control.callWithProgress(ControlService.stop, { node: "" }, display(context));
  } finally {
    control.close();
  }
  await waitForDaemonExit(settings, clock);
  await replaceBuild(settings, hostEnv, clock);
  context.printErr(" • Replaced the cluster's build of Flotilla\n");
}
