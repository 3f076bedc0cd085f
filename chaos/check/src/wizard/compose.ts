import { assert } from "@flotilla/base";
import { buildTemplate, workflow, writeExperiment } from "@flotilla/chaos-experiment";
import { FAULTS, type FaultName } from "@flotilla/faults";

/** The answers to `flotilla chaos new`. */
export interface Answers {
  name: string;
  target: string;
  action: FaultName;
  /** The fault's duration, or "" if it is instantaneous. */
  duration: string;
  load: string;
  /** How long the cluster may take to recover. */
  recovery: string;
}

interface Choice {
  /** The label shown in the prompt. */
  text: string;
}

interface Target extends Choice {
  actions: readonly FaultName[];
  /** Labels of the pods in kube-system, if it is a component of the control plane. */
  labels?: Record<string, string>;
}

const LEADER = { "flotilla.dev/leader": "true" };
const PROCESS: FaultName[] = ["kill", "pause", "isolate"];

export const TARGETS: Readonly<Record<string, Target>> = {
  "etcd-leader": {
    text: "the etcd leader",
    actions: [...PROCESS, "slow-disk"],
    labels: { component: "etcd", ...LEADER },
  },
  "etcd-member": {
    text: "any etcd member",
    actions: [...PROCESS, "slow-disk"],
    labels: { component: "etcd" },
  },
  "api-server": {
    text: "an API server",
    actions: PROCESS,
    labels: { component: "kube-apiserver" },
  },
  "scheduler-leader": {
    text: "the active scheduler",
    actions: PROCESS,
    labels: { component: "kube-scheduler", ...LEADER },
  },
  "controller-manager-leader": {
    text: "the active controller manager",
    actions: PROCESS,
    labels: { component: "kube-controller-manager", ...LEADER },
  },
  worker1: { text: "the node worker1", actions: ["power-off", "pause", "isolate"] },
};

const PRESENT_TENSE: Record<string, string> = { was: "is", had: "has", lost: "loses" };

/** Says what happens to a fault's target, in the words of its report: "is paused". */
const describeAction = (action: FaultName): string =>
  FAULTS[action].predicate?.replace(/^\w+/, (verb) => PRESENT_TENSE[verb] ?? verb) ??
  `has the fault ${action}`;

export const LOADS: Readonly<Record<string, Choice & { load: object; expect?: object }>> = {
  writes: { text: "writes to the API", load: { name: "writes", api: { verb: "write" } } },
  etcd: {
    text: "etcd clients, with a linearizability check",
    load: { name: "etcd", etcd: {}, clients: 4, perSecond: 50 },
    expect: { linearizable: true, watches: "complete" },
  },
};

/** Writes an experiment about the cluster itself. All answers must be keys of the tables above. */
export function compose(answers: Answers): string {
  const { target: name, action, duration, recovery } = answers;
  const target = TARGETS[name];
  const chosenLoad = LOADS[answers.load];
  assert(target && chosenLoad, "the answers were validated");
  const { text, labels } = target;
  const { load, expect } = chosenLoad;

  const template = labels
    ? buildTemplate(action, "pods", {
        mode: "one",
        selector: { namespaces: ["kube-system"], labelSelectors: labels },
        ...(action === "kill" && { containerNames: [labels["component"]] }),
      })
    : buildTemplate(action, "nodes", { mode: "one", address: [name] });

  return writeExperiment(answers.name, {
    description: `${text.charAt(0).toUpperCase()}${text.slice(1)} ${describeAction(action)}${duration ? ` for ${duration}` : ""}.`,
    load: [load],
    faults: workflow(duration, template),
    expect: { recovery, ...expect },
  });
}
