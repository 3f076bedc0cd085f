import type { Command } from "../command.ts";
import type { Section } from "../help.ts";
import { annotate } from "./annotate.ts";
import { apiResources } from "./api-resources.ts";
import { apiVersions } from "./api-versions.ts";
import { apply } from "./apply/index.ts";
import { attach } from "./attach.ts";
import { auth } from "./auth/index.ts";
import { autoscale } from "./autoscale.ts";
import { clusterInfo } from "./cluster-info.ts";
import { config } from "./config/index.ts";
import { cp } from "./cp.ts";
import { create } from "./create/index.ts";
import { remove } from "./delete.ts";
import { describe } from "./describe.ts";
import { diff } from "./diff.ts";
import { edit } from "./edit.ts";
import { events } from "./events.ts";
import { exec } from "./exec.ts";
import { explain } from "./explain.ts";
import { expose } from "./expose.ts";
import { get } from "./get.ts";
import { kustomize } from "./kustomize.ts";
import { label } from "./label.ts";
import { logs } from "./logs.ts";
import { cordon, uncordon } from "./nodes/cordon.ts";
import { drain } from "./nodes/drain.ts";
import { taint } from "./nodes/taint.ts";
import { patch } from "./patch.ts";
import { portForward } from "./port-forward.ts";
import { proxy } from "./proxy.ts";
import { replace } from "./replace.ts";
import { rollout } from "./rollout/index.ts";
import { run } from "./run.ts";
import { scale } from "./scale.ts";
import { set } from "./set/index.ts";
import { top } from "./top.ts";
import { version } from "./version.ts";
import { wait } from "./wait.ts";

/**
 * All commands, in the order of `kubectl --help`. Only commands whose output matches the real
 * kubectl's are listed. To add one, write a file in this directory and list it here.
 */
export const SECTIONS: readonly Section[] = [
  { title: "Basic Commands (Beginner)", commands: [create, expose, run, set] },
  { title: "Basic Commands (Intermediate)", commands: [explain, get, edit, remove] },
  { title: "Deploy Commands", commands: [rollout, scale, autoscale] },
  {
    title: "Cluster Management Commands",
    commands: [clusterInfo, top, cordon, uncordon, drain, taint],
  },
  {
    title: "Troubleshooting and Debugging Commands",
    commands: [describe, logs, attach, exec, portForward, proxy, cp, auth, events],
  },
  { title: "Advanced Commands", commands: [diff, apply, patch, replace, wait, kustomize] },
  { title: "Settings Commands", commands: [label, annotate] },
  { title: "Other Commands", commands: [apiResources, apiVersions, config, version] },
];

export const COMMANDS: readonly Command[] = SECTIONS.flatMap(({ commands }) => commands);
