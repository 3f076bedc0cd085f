import {
  matchesNodeSelectorTerm,
  type Node,
  newestSlices,
  poolKey,
  type ResourceSlice,
} from "@flotilla/api";
import { isNonEmpty, type NonEmpty } from "@flotilla/base";
import type { Device } from "@flotilla/kube-cel";

type NodeSelector = NonNullable<ResourceSlice["spec"]["nodeSelector"]>;

/** A device with its pool and the nodes that can access it. */
export interface PooledDevice {
  /** The device's unique ID, as "driver/pool/device". */
  id: string;
  driver: string;
  pool: string;
  device: Device;
  /** Which nodes can use it. */
  nodeSelection: { nodeName?: string; nodeSelector?: NodeSelector; allNodes?: boolean };
}

/** The devices that a driver offers as a unit. It can describe them in several ResourceSlices. */
export interface Pool {
  driver: string;
  name: string;
  devices: readonly PooledDevice[];
  /** False while the driver is still writing some of the pool's ResourceSlices. */
  complete: boolean;
  /**
   * False if two counter sets have the same name, or if a device uses a counter that doesn't exist.
   */
  valid: boolean;
  /**
   * Amounts that several devices share, by "counter set/counter": partitions of a GPU share its
   * memory, for example.
   */
  counters: ReadonlyMap<string, string>;
}

export const deviceId = ({
  driver,
  pool,
  device,
}: {
  driver: string;
  pool: string;
  device: string;
}): string => `${driver}/${pool}/${device}`;

/** Collects the pools of all drivers, ordered by driver and then by name. */
export function collectPools(slices: readonly ResourceSlice[]): Pool[] {
  const groups = Map.groupBy(newestSlices(slices), ({ spec }) =>
    poolKey(spec.driver, spec.pool.name),
  );
  const isBefore = (a: Pool, b: Pool) =>
    a.driver === b.driver ? a.name < b.name : a.driver < b.driver;
  return [...groups.values()]
    .filter((group) => isNonEmpty(group))
    .map(buildPool)
    .sort((a, b) => (isBefore(a, b) ? -1 : 1));
}

function buildPool(slices: NonEmpty<ResourceSlice>): Pool {
  const { driver, pool } = slices[0].spec;
  const devices = slices.flatMap(({ spec }) =>
    (spec.devices ?? []).map((device): PooledDevice => {
      const { nodeName, nodeSelector, allNodes } = spec.perDeviceNodeSelection ? device : spec;
      const nodeSelection = {
        ...(nodeName ? { nodeName } : {}),
        ...(nodeSelector ? { nodeSelector } : {}),
        ...(allNodes ? { allNodes } : {}),
      };
      return {
        id: deviceId({ driver, pool: pool.name, device: device.name }),
        driver,
        pool: pool.name,
        device,
        nodeSelection,
      };
    }),
  );

  const sets = slices.flatMap(({ spec }) => spec.sharedCounters ?? []);
  const counters = new Map(
    sets.flatMap((set) =>
      Object.entries(set.counters ?? {}).map(([name, { value }]) => [
        `${set.name}/${name}`,
        String(value),
      ]),
    ),
  );

  const uses = devices.flatMap(({ device }) => device.consumesCounters ?? []);
  const exist = uses.every((use) =>
    Object.keys(use.counters ?? {}).every((name) => counters.has(`${use.counterSet}/${name}`)),
  );
  const valid = exist && areDistinct(sets.map(({ name }) => name));

  return {
    driver,
    name: pool.name,
    devices,
    complete: slices.length >= pool.resourceSliceCount,
    valid,
    counters,
  };
}

const areDistinct = (names: readonly string[]): boolean => new Set(names).size === names.length;

const hasBindingConditions = ({ devices }: Pool): boolean =>
  devices.some(({ device }) => device.bindingConditions?.length);

/**
 * Returns the pools with only those devices that a node can use. A pool in which two of them have
 * the same name is invalid. A pod has to wait for devices with binding conditions, so their pools
 * come last.
 */
export function poolsOn(pools: readonly Pool[], node: Node): Pool[] {
  const accessible: Pool[] = [];
  for (const pool of pools) {
    const devices = pool.devices.filter((device) => isAccessibleFrom(device, node));
    if (devices.length === 0) continue;
    accessible.push({
      ...pool,
      devices,
      valid: pool.valid && areDistinct(devices.map(({ id }) => id)),
    });
  }
  return accessible.sort(
    (a, b) => Number(hasBindingConditions(a)) - Number(hasBindingConditions(b)),
  );
}

function isAccessibleFrom(
  { nodeSelection }: Pick<PooledDevice, "nodeSelection">,
  node: Node,
): boolean {
  if (nodeSelection.allNodes) return true;
  if (nodeSelection.nodeName) return nodeSelection.nodeName === node.metadata.name;
  return selects(nodeSelection.nodeSelector, node);
}

/** Returns whether a node selector selects a node. An absent one selects no node. */
export const selects = (selector: NodeSelector | undefined, node: Node): boolean =>
  (selector?.nodeSelectorTerms ?? []).some((term) => matchesNodeSelectorTerm(term, node));

/**
 * Returns the selector of the nodes that can use all these devices, or undefined if every node can.
 * The devices' selectors have one term each, so their requirements can be joined in one term. If a
 * device belongs to one node, the selector only names that node.
 */
export function commonNodes(
  devices: readonly Pick<PooledDevice, "nodeSelection">[],
): NodeSelector | undefined {
  const nodeName = devices.find(({ nodeSelection }) => nodeSelection.nodeName)?.nodeSelection
    .nodeName;
  if (nodeName) {
    return {
      nodeSelectorTerms: [
        { matchFields: [{ key: "metadata.name", operator: "In", values: [nodeName] }] },
      ],
    };
  }
  const terms = devices.flatMap(
    ({ nodeSelection }) => nodeSelection.nodeSelector?.nodeSelectorTerms ?? [],
  );
  const unique = <T>(requirements: readonly T[]): T[] => [
    ...new Map(requirements.map((one) => [JSON.stringify(one), one])).values(),
  ];
  const matchFields = unique(terms.flatMap((term) => term.matchFields ?? []));
  const matchExpressions = unique(terms.flatMap((term) => term.matchExpressions ?? []));
  if (matchFields.length + matchExpressions.length === 0) return undefined;
  const term = {
    ...(matchExpressions.length ? { matchExpressions } : {}),
    ...(matchFields.length ? { matchFields } : {}),
  };
  return { nodeSelectorTerms: [term] };
}
