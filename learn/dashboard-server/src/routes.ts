import { join } from "node:path";
import type { Clock } from "@flotilla/base";
import type { Install, Layout } from "@flotilla/cluster-spec";
import { type CommandBackend, pageCommands, speller } from "./command-routes.ts";
import { withApiServer } from "./editor/connection.ts";
import { editorAnswers } from "./editor/routes.ts";
import { experimentAnswers } from "./experiment-routes.ts";
import { pageFile } from "./html-export.ts";
import type { Answer } from "./http/handler.ts";
import type { Observation } from "./observer.ts";
import { pageAnswers } from "./recording-routes.ts";
import { whyAnswers } from "./why-routes.ts";

export interface SharedPorts {
  clock: Clock;
  layout: Layout;
  install: Install;
  observation: Observation;
  /** Returns the name of the cluster. */
  cluster: () => string;
  backend: CommandBackend;
}

/** The folder of the page's bundle. */
export const assetsOf = ({ dist }: Install): string => join(dist, "dashboard");

/** What the page asks of every cluster of real machines: the past, actions, faults, objects, experiments and explanations. */
export function sharedAnswers({ clock, layout, install, observation, cluster, backend }: SharedPorts): Record<string, Answer> {
  const { live, recording } = observation;
  const spell = speller(cluster);
  return {
    ...pageAnswers({ clock, live, recording, cluster, save: (excerpt) => pageFile(assetsOf(install), excerpt) }),
    ...pageCommands(backend, spell),
    ...editorAnswers((work) => withApiServer(layout.adminKubeconfig, work)),
    ...experimentAnswers({ clock, layout, install, spell }),
    ...whyAnswers({ layout, install }),
  };
}
