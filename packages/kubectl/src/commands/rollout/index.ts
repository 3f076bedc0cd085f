import type { Deployment, KubeObject } from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";
import { command } from "../../command.ts";
import { CommandError } from "../../errors.ts";
import { changeCommand } from "./change.ts";
import { history } from "./history.ts";
import { status } from "./status.ts";
import { undo } from "./undo.ts";

const isPaused = (object: KubeObject): boolean => (object as Deployment).spec?.paused === true;

function checkDeployment({ kind }: KubeObject, what: string): void {
  if (kind !== "Deployment") throw new CommandError(`${what} is not supported`);
}

const pause = changeCommand({
  name: "pause",
  summary: "Stop a deployment from rolling out changes",
  examples: [
    [
      "kubectl rollout pause deployment/web",
      "Changes of the template wait until the deployment is resumed",
    ],
  ],
  done: "paused",
  patch(object) {
    checkDeployment(object, "pausing");
    if (isPaused(object)) throw new CommandError("is already paused");
    return { spec: { paused: true } };
  },
});

const resume = changeCommand({
  name: "resume",
  summary: "Resume a paused deployment",
  examples: [["kubectl rollout resume deployment/web", "Roll out what has changed meanwhile"]],
  done: "resumed",
  patch(object) {
    checkDeployment(object, "resuming");
    if (!isPaused(object)) throw new CommandError("is not paused");
    return { spec: { paused: null } };
  },
});

const restart = changeCommand({
  name: "restart",
  summary: "Replace all pods of a workload by new ones",
  examples: [
    ["kubectl rollout restart deployment/web", "New pods, in the same way as after a change"],
  ],
  done: "restarted",
  patch(object, { env }) {
    if (!["Deployment", "DaemonSet", "StatefulSet"].some((kind) => kind === object.kind)) {
      throw new CommandError("restarting is not supported");
    }
    if (isPaused(object)) {
      throw new CommandError("can't restart paused deployment (run rollout resume first)");
    }
    const annotations = { "kubectl.kubernetes.io/restartedAt": rfc3339(env.clock.now()) };
    return { spec: { template: { metadata: { annotations } } } };
  },
});

export const rollout = command({
  name: "rollout",
  summary: "Manage the rollout of a workload",
  usage: "SUBCOMMAND",
  examples: [
    ["kubectl rollout status deployment/web", "Wait until all pods are new"],
    ["kubectl rollout undo deployment/web", "Return to the revision before"],
  ],
  flags: {},
  subcommands: [history, pause, restart, resume, status, undo],
});
