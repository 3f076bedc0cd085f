// Only types come from the generated code, so that the dashboard's bundle doesn't contain it.
import type { CloudFault_Kind, ProcessFault_State } from "@flotilla/rpc/control";
import { defineCommand, type FaultDefinition } from "./definition.ts";
import {
  ALL_PACKETS,
  decodeLinks,
  dropsAllPackets,
  EVERYTHING,
  encodeLinks,
  namesPeers,
} from "./network.ts";

const PAUSED: typeof ProcessFault_State.PAUSED = 0;
const DOWN: typeof ProcessFault_State.DOWN = 1;
const THROTTLED: typeof CloudFault_Kind.THROTTLED = 0;

const DEFINITIONS = {
  kill: {
    summary: "kill the processes of a component or pod",
    predicate: "was killed",
    isInstant: true,
  },
  "pod-kill": {
    summary: "delete a pod",
    predicate: "was deleted",
    isInstant: true,
  },
  pause: {
    summary: "freeze the target's processes",
    predicate: "was paused",
    matches: ({ process, container }) => (process ?? container)?.state === PAUSED,
    command: defineCommand({
      targets: ["NODE|COMPONENT"],
      parameters: [],
      encode: ({ targets: [target = ""] }) => ({
        $case: "process",
        value: { target, state: PAUSED },
      }),
      decode: (wire) => ({ targets: [wire.process?.target] }),
    }),
  },
  down: {
    summary: "kill a component each time it starts",
    predicate: "was down",
    matches: ({ process, container }) => (process ?? container)?.state === DOWN,
    command: defineCommand({
      targets: ["COMPONENT"],
      parameters: [],
      encode: ({ targets: [target = ""] }) => ({
        $case: "process",
        value: { target, state: DOWN },
      }),
      decode: (wire) => ({ targets: [wire.process?.target] }),
      buttons: [
        { on: "process", label: { en: "Keep down for a minute", es: "Mantener caído un minuto" } },
      ],
    }),
  },
  "power-off": {
    summary: "cut the power of nodes",
    predicate: "lost power",
    matches: ({ power }) => power && !power.zone,
    command: defineCommand({
      targets: ["NODE..."],
      parameters: [],
      encode: ({ targets }) => ({ $case: "power", value: { nodes: targets } }),
      decode: ({ power }) => ({ targets: power?.nodes }),
    }),
  },
  "zone-outage": {
    summary: "cut the power of all nodes in a zone",
    predicate: "lost power",
    matches: ({ power }) => power?.zone,
    command: defineCommand({
      targets: ["ZONE"],
      parameters: [],
      encode: ({ targets: [zone] }) => ({ $case: "power", value: { nodes: [], zone } }),
      decode: ({ power }) => ({ targets: [power?.zone] }),
    }),
  },

  partition: {
    summary: "drop all packets between the target and its peers",
    predicate: "was partitioned",
    matches: ({ network }) => network && dropsAllPackets(network) && namesPeers(network),
    command: defineCommand({
      targets: ["NODE", "PEER..."],
      parameters: ["oneWay"],
      encode: (args) => encodeLinks(args, ALL_PACKETS),
      decode: decodeLinks,
      buttons: [
        { on: "link", label: { en: "Partition", es: "Particionar" } },
        {
          on: "link",
          label: { en: "Partition one way", es: "Particionar en un sentido" },
          parameters: { oneWay: true },
        },
      ],
    }),
  },
  isolate: {
    summary: "drop all packets between the target and everything else",
    predicate: "was isolated",
    matches: ({ network }) => network && dropsAllPackets(network) && !namesPeers(network),
    command: defineCommand({
      targets: ["NODE"],
      parameters: [],
      encode: ({ targets }) => encodeLinks({ targets: [...targets, EVERYTHING] }, ALL_PACKETS),
      decode: ({ network }) => ({ targets: [network?.flows[0]?.from] }),
    }),
  },
  delay: {
    summary: "add latency to packets",
    predicate: "had a network delay",
    matches: ({ network }) => network?.delayMs,
    formatAmount: ({ network }) => `${network?.delayMs}ms`,
    command: defineCommand({
      targets: ["NODE", "PEER..."],
      parameters: ["oneWay", "delayMs"],
      encode: (args) => encodeLinks(args, { delayMs: args.delayMs }),
      decode: (wire) => ({ ...decodeLinks(wire), delayMs: wire.network?.delayMs }),
      buttons: [
        {
          on: "link",
          label: { en: "Delay 100 ms", es: "Retrasar 100 ms" },
          parameters: { delayMs: 100 },
        },
      ],
    }),
  },
  loss: {
    summary: "drop a percentage of packets",
    predicate: "had packet loss",
    matches: ({ network }) => network?.lossPermille && !dropsAllPackets(network),
    formatAmount: ({ network }) => `${toPercent(network?.lossPermille)}%`,
    command: defineCommand({
      targets: ["NODE", "PEER..."],
      parameters: ["oneWay", "lossPercent"],
      encode: (args) => encodeLinks(args, { lossPermille: args.lossPercent * 10 }),
      decode: (wire) => ({
        ...decodeLinks(wire),
        lossPercent: toPercent(wire.network?.lossPermille),
      }),
      buttons: [
        {
          on: "link",
          label: { en: "Loss 20%", es: "Pérdida del 20 %" },
          parameters: { lossPercent: 20 },
        },
      ],
    }),
  },
  bandwidth: {
    summary: "limit the rate of packets",
    predicate: "had limited bandwidth",
    matches: ({ network }) => network?.rateBytes,
    formatAmount: ({ network }) => `${network?.rateBytes} B/s`,
  },
  duplicate: {
    summary: "send packets twice",
    predicate: "had duplicate packets",
    matches: ({ network }) => network?.packets?.duplicatePermille,
  },
  corrupt: {
    summary: "flip bits in packets",
    predicate: "had corrupt packets",
    matches: ({ network }) => network?.packets?.corruptPermille,
  },
  http: { summary: "abort, delay or change HTTP messages", matches: ({ http }) => http },
  dns: { summary: "fail DNS queries, or return wrong addresses", matches: ({ dns }) => dns },

  "slow-disk": {
    summary: "add latency to each disk write of an etcd member",
    predicate: "had a slow disk",
    matches: ({ etcd }) => etcd?.faults?.disk?.syncDelayMs,
    formatAmount: ({ etcd }) => `${etcd?.faults?.disk?.syncDelayMs}ms`,
    command: defineCommand({
      targets: ["NODE"],
      parameters: ["delayMs"],
      defaults: { delayMs: 500 },
      encode({ targets: [node = ""], delayMs }) {
        const disk = {
          syncDelayMs: delayMs,
          syncFailurePermille: 0,
          full: false,
          fullAfterBytes: 0,
        };
        const faults = { disk, network: undefined, clock: undefined };
        return { $case: "etcd", value: { node, faults } };
      },
      decode: ({ etcd }) => ({ targets: [etcd?.node], delayMs: etcd?.faults?.disk?.syncDelayMs }),
      buttons: [
        {
          on: "member",
          label: { en: "Slow disk (300 ms)", es: "Disco lento (300 ms)" },
          parameters: { delayMs: 300 },
        },
      ],
    }),
  },
  "disk-full": {
    summary: "fill the disk of an etcd member",
    matches: ({ etcd }) => etcd?.faults?.disk?.full,
  },
  "disk-errors": {
    summary: "fail the disk writes of an etcd member",
    matches: ({ etcd }) => etcd?.faults?.disk?.syncFailurePermille,
    formatAmount: ({ etcd }) => `${toPercent(etcd?.faults?.disk?.syncFailurePermille)}%`,
  },
  "disk-faults": {
    summary: "delay or fail the I/O of a pod's volume, or damage its files",
    predicate: "had disk faults",
    matches: ({ volume }) => volume?.kind,
  },

  "stale-reads": {
    summary: "keep watch events from a node's API server",
    matches: ({ staleReads }) => staleReads,
    command: defineCommand({
      targets: ["NODE"],
      parameters: [],
      encode: ({ targets: [node = ""] }) => ({ $case: "staleReads", value: { node } }),
      decode: ({ staleReads }) => ({ targets: [staleReads?.node] }),
    }),
  },
  "list-storm": {
    summary: "flood a node's API server with lists that nobody reads",
    predicate: "was flooded with lists",
    matches: ({ listStorm }) => listStorm,
    command: defineCommand({
      targets: ["NODE"],
      parameters: [],
      encode: ({ targets: [node = ""] }) => ({ $case: "listStorm", value: { node } }),
      decode: ({ listStorm }) => ({ targets: [listStorm?.node] }),
    }),
  },
  "corrupt-object": {
    summary: "make an object in etcd undecodable, such as secrets/default/db",
    predicate: "was corrupt",
    matches: ({ corruptObject }) => corruptObject,
    command: defineCommand({
      targets: ["KEY"],
      parameters: [],
      encode: ({ targets: [key = ""] }) => ({ $case: "corruptObject", value: { key } }),
      decode: ({ corruptObject }) => ({ targets: [corruptObject?.key] }),
    }),
  },
  "rotated-key": {
    summary: "restart API servers with a new service account key",
    predicate: "was replaced",
    matches: ({ rotatedKey }) => rotatedKey,
    command: defineCommand({
      targets: ["NODE..."],
      parameters: [],
      encode: ({ targets }) => ({ $case: "rotatedKey", value: { nodes: targets } }),
      decode: ({ rotatedKey }) => ({ targets: rotatedKey?.nodes }),
    }),
  },
  "etcd-restore": {
    summary:
      "back up etcd, and then restore it without a revision bump, which loses the writes in between",
    predicate: "was restored",
    matches: ({ etcdRestore }) => etcdRestore,
    command: defineCommand({
      targets: [],
      parameters: ["ageMs"],
      encode: ({ ageMs }) => ({ $case: "etcdRestore", value: { ageMs } }),
      decode: ({ etcdRestore }) => ({ targets: [], ageMs: etcdRestore?.ageMs }),
    }),
  },
  stress: { summary: "consume CPU and memory", matches: ({ stress }) => stress },
  "clock-skew": {
    summary: "shift the target's clock",
    matches: ({ clock, etcd }) => clock ?? etcd?.faults?.clock,
    formatAmount: ({ clock, etcd }) => `${(clock ?? etcd?.faults?.clock)?.offsetMs}ms`,
    command: defineCommand({
      targets: ["COMPONENT"],
      parameters: ["offsetMs"],
      encode: ({ targets: [target = ""], offsetMs }) => ({
        $case: "clock",
        value: { target, pod: undefined, containers: [], offsetMs },
      }),
      decode: ({ clock }) => ({ targets: [clock?.target], offsetMs: clock?.offsetMs }),
    }),
  },
  "certificate-expired": {
    summary: "make a component serve an expired certificate",
    matches: ({ certificate }) => certificate,
  },
  throttle: {
    summary: "limit the rate of requests to the simulated cloud",
    matches: ({ cloud }) => cloud?.kind === THROTTLED,
  },
  "stuck-detach": {
    summary: "keep cloud volumes from being detached",
    matches: ({ cloud }) => cloud && cloud.kind !== THROTTLED,
  },

  // Operations last until they are complete.
  rollout: {
    summary: "replace the pods of a workload",
    predicate: "was rolled out",
    isInstant: true,
  },
  "broken-rollout": {
    summary: "roll out a version that doesn't serve, and undo it",
    predicate: "had a broken rollout",
    isInstant: true,
  },
  "scale-down": {
    summary: "remove a replica, and add it again",
    predicate: "was scaled down",
    isInstant: true,
  },
  evict: { summary: "evict a pod", predicate: "was evicted", isInstant: true },
  drain: { summary: "evict all pods from a node", predicate: "was drained", isInstant: true },
  maintenance: { summary: "drain all workers in turn", predicate: "was drained", isInstant: true },

  cordon: {
    summary: "keep new pods off a node",
    isPreparation: true,
    matches: ({ cordon }) => cordon,
  },
  "no-backoff": {
    summary: "restart containers without the kubelet's backoff",
    isPreparation: true,
    matches: ({ restart }) => restart,
  },
  "prepared-volume": {
    summary: "mount a volume so that it can have disk faults",
    isPreparation: true,
    matches: ({ volume }) => volume && !volume.kind,
  },
} satisfies Record<string, FaultDefinition>;

export type Definitions = typeof DEFINITIONS;
export type FaultName = keyof Definitions;

export const FAULTS: Readonly<Record<FaultName, FaultDefinition>> = DEFINITIONS;
export const FAULT_NAMES = Object.keys(FAULTS) as readonly FaultName[];

/** Returns whether the fault with this name lets no packet through. */
export const cutsLinks = (name: string | undefined): boolean =>
  name === "partition" || name === "isolate";

/** Returns whether the target of the fault with this name doesn't run. */
export const stopsTarget = (name: string): boolean =>
  ["pause", "down", "power-off", "zone-outage"].includes(name);

function toPercent(permille = 0): number {
  return permille / 10;
}
