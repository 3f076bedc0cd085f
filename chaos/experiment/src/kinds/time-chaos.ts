import type { Pod, Stored } from "@flotilla/api";
import type { Component, Fault } from "@flotilla/rpc/control";
import {
  describe,
  formatTarget,
  getHits,
  getPodId,
  locatePod,
  type PodTarget,
  requireContainers,
  runningTargets,
} from "./components.ts";
import { durationToMs } from "./duration.ts";
import { type FaultKind, type Injection, NOTHING_HIT } from "./fault-kind.ts";
import { choice, list, object, texts, withDescription } from "./schema.ts";
import { CHOICE_RULES, POD_TARGETS, type PodTargets } from "./selector.ts";

interface TimeChaos extends PodTargets {
  timeOffset: string;
  clockIds?: string[];
  containerNames?: string[];
}

/** Skews the wall clock for the processes of some containers. */
export const timeChaos: FaultKind<TimeChaos> = {
  name: "TimeChaos",
  field: "timeChaos",
  schema: withDescription(
    "Shifts the wall clock of the processes in containers.",
    object(
      {
        ...POD_TARGETS,
        timeOffset: withDescription("The offset, such as `10m` or `-1h30m`.", {
          type: "string",
          pattern: "^-?(\\d+(\\.\\d+)?(ns|us|µs|ms|s|m|h))+$",
        }),
        clockIds: withDescription("The clocks to shift.", list(choice("CLOCK_REALTIME"))),
        containerNames: withDescription(
          "The containers to target. Defaults to the pod's first container.",
          { ...texts, minItems: 1 },
        ),
      },
      ["timeOffset", "mode", "selector"],
      [
        ...CHOICE_RULES,
        {
          rule: "duration(self.timeOffset) >= duration('1ms') || duration(self.timeOffset) <= duration('-1ms')",
          message: "must be at least a millisecond",
          fieldPath: ".timeOffset",
        },
      ],
    ),
  ),
  isInstant: () => false,
  injections: (spec, context) => runningTargets(spec, context).map((target) => shift(spec, target)),
};

function shift(
  { timeOffset, containerNames: named }: TimeChaos,
  { pod, component }: PodTarget,
): Injection {
  const containerNames = named ?? pod.spec.containers.slice(0, 1).map(({ name }) => name);
  requireContainers(pod, containerNames);
  const what = `clock of ${component ? describe(component) : getPodId(pod)}`;
  const fault = buildFault(pod, component, containerNames, Math.round(durationToMs(timeOffset)));
  return {
    id: getPodId(pod),
    what,
    hits: component ? getHits(component) : NOTHING_HIT,
    kind: "sustained",
    fault,
  };
}

function buildFault(
  pod: Stored<Pod>,
  component: Component | undefined,
  containers: string[],
  offsetMs: number,
): Fault {
  // etcd members skew their own clock, so this works on every platform.
  if (component?.component === "etcd") {
    const faults = { disk: undefined, network: undefined, clock: { offsetMs, driftPpm: 0 } };
    return { kind: { $case: "etcd", value: { node: component.node, faults } } };
  }
  const target = component ? formatTarget(component) : "";
  const podRef = component ? undefined : locatePod(pod);
  return { kind: { $case: "clock", value: { target, pod: podRef, containers, offsetMs } } };
}
