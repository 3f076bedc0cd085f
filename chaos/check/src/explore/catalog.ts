// The faults that a search can draw for a group of pods.

import { constants } from "node:os";
import type { Choice, ExploreAction, PodTargets } from "@flotilla/chaos-experiment";
import {
  API_SERVICE,
  buildTemplate,
  type FaultTemplate,
  LEADER_LABEL,
} from "@flotilla/chaos-experiment";
import { FAULTS } from "@flotilla/faults";
import type { TargetGroup } from "./targets.ts";

/** A fault without its timing. */
export interface CatalogFault {
  action: ExploreAction;
  /** The fault's description, such as "pause the primary". It is unique in a catalog. */
  text: string;
  /**
   * Whether the fault targets a role's holder or a leader, so that the system must have exactly
   * one.
   */
  needsLeader: boolean;
  template: FaultTemplate;
}

/** Some pods of a group. */
interface Aim {
  text: string;
  needsLeader: boolean;
  pods: PodTargets;
}

const DELAY = { latency: "300ms", jitter: "100ms" };

export const isInstant = ({ action }: CatalogFault): boolean => FAULTS[action].isInstant === true;

/** Returns whether a fault also hits the pods of other namespaces. */
export const touchesNodes = ({ action }: CatalogFault): boolean =>
  action === "power-off" || action === "drain";

function createFault(
  action: ExploreAction,
  text: string,
  fields: object,
  { needsLeader }: { needsLeader: boolean },
): CatalogFault {
  const template = buildTemplate(action, action === "power-off" ? "nodes" : "pods", fields);
  return { action, text, needsLeader, template };
}

/** Lists the faults with these actions that the groups are large enough for. */
export function buildCatalog(
  groups: readonly TargetGroup[],
  actions: readonly ExploreAction[],
): CatalogFault[] {
  const all = groups.flatMap((group) => [
    ...podFaults(group),
    ...networkFaults(group),
    ...shapeFaults(group),
    ...diskFaults(group),
    ...powerFaults(group),
    ...operations(group),
  ]);
  // Groups may share their nodes.
  const distinct = new Map(all.map((fault) => [JSON.stringify(fault.template), fault]));
  return [...distinct.values()].filter(({ action }) => actions.includes(action));
}

/** Returns the ways to select a single pod of a group. */
function singleAims({ name, selector, size, roles, component }: TargetGroup): Aim[] {
  if (size === 1) {
    return [{ text: `the pod ${name}`, needsLeader: false, pods: { mode: "all", selector } }];
  }
  const aims: Aim[] = roles.map(({ name: role, holders }) => ({
    text: `${holders === "one" ? "the" : "one"} ${role}`,
    needsLeader: true,
    pods: { mode: "one", selector: { role } },
  }));
  if (component?.hasLeader) {
    const leader = {
      ...selector,
      labelSelectors: { ...selector.labelSelectors, [LEADER_LABEL]: "true" },
    };
    aims.push({
      text: `the leader of ${name}`,
      needsLeader: true,
      pods: { mode: "one", selector: leader },
    });
  }
  return [
    ...aims,
    { text: `one pod of ${name}`, needsLeader: false, pods: { mode: "one", selector } },
  ];
}

/** Returns the ways to choose more than one of `count` targets. */
function listMultiTargetChoices(count: number): { text: string; choice: Choice }[] {
  const majority = Math.floor(count / 2) + 1;
  return [
    ...(majority < count
      ? [{ text: String(majority), choice: { mode: "fixed", value: String(majority) } as const }]
      : []),
    ...(count > 1 ? [{ text: "all", choice: { mode: "all" } as const }] : []),
  ];
}

function podFaults(group: TargetGroup): CatalogFault[] {
  const { name, selector, size, containers, component } = group;
  const several = listMultiTargetChoices(size).map(({ text, choice }): Aim => {
    return { text: `${text} pods of ${name}`, needsLeader: false, pods: { ...choice, selector } };
  });
  return [...singleAims(group), ...several].flatMap(({ text, needsLeader, pods }) => {
    const fault = (action: ExploreAction, verb: string, fields = {}) =>
      createFault(action, `${verb} ${text}`, { ...pods, ...fields }, { needsLeader });
    return [
      // A static pod can't be deleted.
      ...(component ? [] : [fault("pod-kill", "delete")]),
      ...(containers.length > 0 ? [fault("kill", "kill", { containerNames: containers })] : []),
      fault("pause", "pause"),
    ];
  });
}

function networkFaults(group: TargetGroup): CatalogFault[] {
  const target = { mode: "all", selector: group.selector };
  return singleAims(group).flatMap(({ text, needsLeader, pods }) => {
    const partition = (what: string, fields: object) =>
      createFault("partition", what, { ...pods, ...fields }, { needsLeader });
    const alone = [createFault("isolate", `isolate ${text}`, pods, { needsLeader })];
    if (group.size === 1) {
      return [
        ...alone,
        createFault(
          "delay",
          `delay the packets of ${text}`,
          { ...pods, delay: DELAY },
          { needsLeader },
        ),
      ];
    }

    return [
      ...alone,
      partition(`partition ${text} from its peers`, { direction: "both", target }),
      ...(group.usesApi
        ? [
            partition(`partition ${text} from its peers and the API`, {
              direction: "both",
              target,
              externalTargets: [API_SERVICE],
            }),
          ]
        : []),
      partition(`drop the packets from ${text} to its peers`, { direction: "to", target }),
      createFault(
        "delay",
        `delay the packets from ${text} to its peers`,
        { ...pods, target, delay: DELAY },
        { needsLeader },
      ),
    ];
  });
}

/**
 * The shapes of partitions. With fewer pods than `sizeMin`, a shape is impossible or the same as
 * partitioning one pod from its peers.
 */
const SHAPES = [
  { shape: "bridge", sizeMin: 3, text: "with a bridge", position: "as the bridge" },
  {
    shape: "majority-minority",
    sizeMin: 5,
    text: "into a majority and a minority",
    position: "in the minority",
  },
  { shape: "ring", sizeMin: 4, text: "into a ring" },
];

function shapeFaults({ name, selector, size, roles }: TargetGroup): CatalogFault[] {
  return SHAPES.filter(({ sizeMin }) => size >= sizeMin).flatMap(({ shape, text, position }) => {
    const fields = { mode: "all", selector, shape };
    const around = (position ? roles : []).map(({ name: role }) =>
      createFault(
        "partition",
        `partition ${name} with the ${role} ${position}`,
        { ...fields, around: role },
        { needsLeader: true },
      ),
    );
    return [
      createFault("partition", `partition ${name} ${text}`, fields, { needsLeader: false }),
      ...around,
    ];
  });
}

const DISK_FAULTS = {
  "delay fsync in": { action: "latency", delay: DELAY.latency, methods: ["fsync"] },
  "fail fsync in": { action: "fault", errno: constants.errno.EIO, methods: ["fsync"] },
  fill: { action: "full" },
};

function diskFaults(group: TargetGroup): CatalogFault[] {
  return singleAims(group).flatMap(({ text, needsLeader, pods }) => {
    if (group.component?.hasDisk) {
      return createFault("slow-disk", `slow down the disk of ${text}`, pods, { needsLeader });
    }

    return group.volumes.flatMap((volumePath) =>
      Object.entries(DISK_FAULTS).map(([verb, fields]) =>
        createFault(
          "disk-faults",
          `${verb} ${volumePath} of ${text}`,
          { ...pods, volumePath, ...fields },
          { needsLeader },
        ),
      ),
    );
  });
}

function powerFaults({ nodes, roles }: TargetGroup): CatalogFault[] {
  const powerOff = (text: string, fields: object, { needsLeader }: { needsLeader: boolean }) =>
    createFault("power-off", `power off ${text}`, fields, { needsLeader });
  const names = nodes.join(", ");
  if (nodes.length === 1) {
    return [powerOff(names, { mode: "all", address: nodes }, { needsLeader: false })];
  }
  return [
    ...roles.map(({ name }) =>
      powerOff(`the node of the ${name}`, { mode: "one", nodeOf: name }, { needsLeader: true }),
    ),
    powerOff(`one of ${names}`, { mode: "one", address: nodes }, { needsLeader: false }),
    ...listMultiTargetChoices(nodes.length).map(({ text, choice }) =>
      powerOff(`${text} of ${names}`, { ...choice, address: nodes }, { needsLeader: false }),
    ),
  ];
}

function operations(group: TargetGroup): CatalogFault[] {
  const all = { mode: "all", selector: group.selector };
  const faults = [
    createFault("rollout", `roll out ${group.name}`, all, { needsLeader: false }),
    createFault("scale-down", `scale down ${group.name}`, all, { needsLeader: false }),
    ...singleAims(group).flatMap(({ text, needsLeader, pods }) => [
      createFault("evict", `evict ${text}`, pods, { needsLeader }),
      createFault("drain", `drain the node of ${text}`, pods, { needsLeader }),
    ]),
  ];
  return faults.filter(({ action }) => group.operations.some((each) => each === action));
}
