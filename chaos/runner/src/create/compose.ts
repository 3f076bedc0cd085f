import { KUBERNETES_YAML } from "@flotilla/api/yaml.ts";
import { assert } from "@flotilla/base";
import { stringify } from "yaml";

/** The answers to `flotilla chaos new` when the target is a cluster component. */
export interface Answers {
  name: string;
  target: string;
  action: string;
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
  actions: readonly string[];
  /** Labels of the pods in kube-system, if it is a component of the control plane. */
  labels?: Record<string, string>;
}

const LEADER = { "flotilla.dev/leader": "true" };
const PROCESS = ["kill", "pause", "cut-off"];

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
  worker1: { text: "the node worker1", actions: ["power-off", "pause", "cut-off"] },
};

interface Action extends Choice {
  /** What happens to the target, for the description. */
  summary: string;
  lasts: boolean;
}

export const ACTIONS: Readonly<Record<string, Action>> = {
  kill: { text: "kill it", summary: "is killed", lasts: false },
  pause: { text: "pause it", summary: "is paused", lasts: true },
  "cut-off": { text: "cut it off from the network", summary: "has no network", lasts: true },
  partition: {
    text: "partition it from its peers",
    summary: "is partitioned from its peers",
    lasts: true,
  },
  "slow-network": { text: "slow down its network", summary: "has a slow network", lasts: true },
  "slow-disk": { text: "make its disk slow", summary: "has a slow disk", lasts: true },
  "power-off": { text: "power it off", summary: "is powered off", lasts: true },
};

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
  const summary = ACTIONS[action]?.summary;
  assert(target && chosenLoad && summary, "the answers were validated");
  const { text, labels } = target;
  const { load, expect } = chosenLoad;
  return writeExperiment(answers.name, {
    description: `${text.charAt(0).toUpperCase()}${text.slice(1)} ${summary}${duration ? ` for ${duration}` : ""}.`,
    load: [load],
    faults: labels
      ? podFault(action, duration, { namespaces: ["kube-system"], labelSelectors: labels })
      : workflow(duration, "PhysicalMachineChaos", "physicalmachineChaos", {
          action: action === "cut-off" ? "network-down" : action,
          mode: "one",
          address: [name],
        }),
    expect: { recovery, ...expect },
  });
}

export const writeExperiment = (name: string, spec: object): string =>
  stringify(
    { apiVersion: "flotilla.dev/v1alpha1", kind: "Experiment", metadata: { name }, spec },
    { ...KUBERNETES_YAML, aliasDuplicateObjects: false, lineWidth: 0 },
  );

/**
 * A workflow with a single fault.
 * @param duration "" for an instantaneous fault
 */
export const workflow = (
  duration: string,
  templateType: string,
  field: string,
  spec: object,
  more: object = {},
) => ({
  entry: "break",
  templates: [
    {
      name: "break",
      templateType,
      ...(duration ? { deadline: duration } : {}),
      ...more,
      [field]: spec,
    },
  ],
});

/** Injects a fault into one of the selected pods. */
export function podFault(action: string, duration: string, selector: object): object {
  const selected = { mode: "one", selector };

  switch (action) {
    case "cut-off":
      return workflow(duration, "NetworkChaos", "networkChaos", {
        action: "partition",
        direction: "both",
        ...selected,
      });
    case "slow-network":
      return workflow(duration, "NetworkChaos", "networkChaos", {
        action: "delay",
        delay: { latency: "300ms" },
        ...selected,
      });
    case "slow-disk":
      return workflow(duration, "IOChaos", "ioChaos", {
        action: "latency",
        delay: "300ms",
        volumePath: "/var/lib/etcd",
        ...selected,
      });
    default:
      return workflow(duration, "PodChaos", "podChaos", {
        action: action === "kill" ? "pod-kill" : "pod-pause",
        ...selected,
      });
  }
}
