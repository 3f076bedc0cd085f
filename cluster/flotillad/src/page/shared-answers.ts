import { join } from "node:path";
import type { Clock } from "@flotilla/base";
import type { Install } from "../install.ts";
import type { Layout } from "../layout.ts";
import type { Actor } from "./actor.ts";
import { pageAnswers } from "./answers.ts";
import { type Commanded, pageCommands, speller } from "./commands.ts";
import { editorAnswers } from "./editor/answers.ts";
import { withApiServer } from "./editor/connection.ts";
import { experimentAnswers } from "./experiments.ts";
import type { Observation } from "./observation.ts";
import { pageFile } from "./page-file.ts";
import type { Answer } from "./server/answer.ts";
import { whyAnswers } from "./why.ts";

export interface SharedPorts {
  clock: Clock;
  layout: Layout;
  install: Install;
  observation: Observation;
  /** Returns the name of the cluster. */
  cluster: () => string;
  commanded: Commanded;
  actor: Pick<Actor, "act" | "break">;
}

/** The folder of the page's bundle. */
export const assetsOf = ({ dist }: Install): string => join(dist, "dashboard");

/** What the page asks of every cluster of real machines: the past, actions, faults, objects, experiments and explanations. */
export function sharedAnswers({ clock, layout, install, observation, cluster, commanded, actor }: SharedPorts): Record<string, Answer> {
  const { live, recording } = observation;
  const spell = speller(cluster);
  return {
    ...pageAnswers({ clock, live, recording, cluster, save: (excerpt) => pageFile(assetsOf(install), excerpt) }),
    ...pageCommands(commanded, actor, spell),
    ...editorAnswers((work) => withApiServer(layout.adminKubeconfig, work)),
    ...experimentAnswers({ clock, layout, install, spell }),
    ...whyAnswers({ layout, install }),
  };
}
