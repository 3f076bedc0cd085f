import { join } from "node:path";
import type { Clock } from "@flotilla/base";
import type { Install, Layout } from "@flotilla/cluster-spec";
import { type CommandBackend, commandFormatter, commandRoutes } from "./command-routes.ts";
import { withApiServer } from "./editor/connection.ts";
import { editorRoutes } from "./editor/routes.ts";
import { experimentRoutes } from "./experiment-routes.ts";
import { exportHtml } from "./html-export.ts";
import type { RouteHandler } from "./http/handler.ts";
import { logRoutes, type ReadLog } from "./log-lines.ts";
import type { Observer } from "./observer.ts";
import { recordingRoutes } from "./recording-routes.ts";
import { whyRoutes } from "./why-routes.ts";

export interface SharedRouteDeps {
  clock: Clock;
  layout: Layout;
  install: Install;
  observer: Observer;
  /** Returns the name of the cluster. */
  cluster: () => string;
  backend: CommandBackend;
  readLog: ReadLog;
}

/** The directory with the dashboard's bundle. */
export const getAssetsDirectory = ({ dist }: Install): string => join(dist, "dashboard");

/**
 * The routes of every real (not simulated) cluster: history, actions, faults, objects, logs,
 * experiments and explanations.
 */
export function sharedRoutes({
  clock,
  layout,
  install,
  observer,
  cluster,
  backend,
  readLog,
}: SharedRouteDeps): Record<string, RouteHandler> {
  const { live, recording } = observer;
  const formatCommand = commandFormatter(cluster);
  return {
    ...recordingRoutes({
      clock,
      live,
      recording,
      cluster,
      save: (excerpt) => exportHtml(getAssetsDirectory(install), excerpt),
    }),
    ...commandRoutes(backend, formatCommand),
    ...editorRoutes((fn) => withApiServer(layout.adminKubeconfig, fn)),
    ...experimentRoutes({ clock, layout, install, formatCommand }),
    ...logRoutes(live, readLog),
    ...whyRoutes({ layout, install }),
  };
}
