import { type Random, randomInt } from "@flotilla/base";

/** The nodes that the soak test targets. */
export interface NodeNames {
  controlPlanes: readonly string[];
  workers: readonly string[];
}

/** A step of an experiment that breaks something. Its fields are those of Chaos Mesh. */
export interface FaultStep {
  templateType: string;
  /** How long the fault lasts, unless it is a one-shot fault. */
  deadline?: string;
  [field: string]: unknown;
}

const COMPONENTS = ["etcd", "kube-apiserver", "kube-scheduler", "kube-controller-manager"];
const APPLICATION = ["redis", "rng", "hasher", "worker", "webui", "ledger"];
/** Long enough for Kubernetes to mark a node as lost, and short enough for many faults per hour. */
const DURATION_SECONDS = [5, 10, 20, 40];

/** Returns all kinds of faults that can hit the cluster, each with its details chosen at random. */
export function randomFaults(random: Random, { controlPlanes, workers }: NodeNames): FaultStep[] {
  const pick = <T>(list: readonly T[]): T => list[randomInt(random, list.length)]!;
  const component = (names = COMPONENTS) => ({
    mode: "one",
    selector: { namespaces: ["kube-system"], labelSelectors: { component: pick(names) } },
  });
  const pod = (names = APPLICATION) => ({
    mode: "one",
    selector: { namespaces: ["default"], labelSelectors: { app: pick(names) } },
  });

  const lasting = (templateType: string, field: string, spec: object): FaultStep => ({
    templateType,
    deadline: `${pick(DURATION_SECONDS)}s`,
    [field]: spec,
  });
  const once = (templateType: string, field: string, spec: object): FaultStep => ({
    templateType,
    [field]: spec,
  });
  const nodeFault = (action: string, address: readonly string[], more: object = {}) =>
    lasting("PhysicalMachineChaos", "physicalmachineChaos", {
      action,
      mode: "one",
      address,
      ...more,
    });
  const network = (spec: object) => lasting("NetworkChaos", "networkChaos", spec);

  const all = [...controlPlanes, ...workers];
  const packets = pick([
    { action: "delay", delay: { latency: "200ms", jitter: "100ms" } },
    { action: "loss", loss: { loss: "30" } },
    { action: "duplicate", duplicate: { duplicate: "50" } },
    { action: "corrupt", corrupt: { corrupt: "20" } },
    { action: "bandwidth", bandwidth: { rate: "500kbps", limit: 20_000, buffer: 10_000 } },
    { action: "partition" },
  ]);
  const killed = { process: { process: pick(["kubelet", "container-runtime"]), signal: 9 } };
  const expired = { process: pick(["kube-apiserver", "etcd"]) };

  return [
    once("PodChaos", "podChaos", { action: "pod-kill", ...component() }),
    once("PodChaos", "podChaos", { action: "pod-kill", ...pod() }),
    once("PodChaos", "podChaos", {
      action: "container-kill",
      containerNames: ["redis"],
      ...pod(["ledger"]),
    }),
    once("PhysicalMachineChaos", "physicalmachineChaos", {
      action: "process",
      mode: "one",
      address: all,
      ...killed,
    }),
    lasting("PodChaos", "podChaos", { action: "pod-pause", ...component() }),
    lasting("PodChaos", "podChaos", { action: pick(["pod-pause", "pod-failure"]), ...pod() }),
    network({
      ...packets,
      direction: pick(["to", "from", "both"]),
      ...component(["etcd"]),
      target: selectMembers("etcd"),
    }),
    network({
      ...packets,
      direction: "both",
      ...component(["kube-apiserver"]),
      target: selectMembers("etcd"),
    }),
    network({ ...packets, direction: "both", ...pod() }),
    nodeFault("power-off", all),
    nodeFault("pause", all),
    nodeFault("network-down", all),
    nodeFault("stale-reads", controlPlanes),
    nodeFault("certificate-expired", controlPlanes, { "certificate-expired": expired }),
    lasting("IOChaos", "ioChaos", {
      ...pick(DISKS),
      volumePath: "/var/lib/etcd",
      ...component(["etcd"]),
    }),
    lasting("TimeChaos", "timeChaos", { timeOffset: pick(["10m", "-10m"]), ...component() }),
    lasting("TimeChaos", "timeChaos", { timeOffset: pick(["10m", "-10m"]), ...pod() }),
    lasting("DNSChaos", "dnsChaos", { action: pick(["error", "random"]), ...pod(["worker"]) }),
    lasting("HTTPChaos", "httpChaos", {
      ...pick(HTTP_FAULTS),
      target: "Request",
      port: 80,
      ...pod(["rng", "hasher"]),
    }),
    lasting("StressChaos", "stressChaos", {
      stressors: { cpu: { workers: 1, load: 50 } },
      ...component(),
    }),
  ];
}

const selectMembers = (name: string) => ({
  mode: "all",
  selector: { namespaces: ["kube-system"], labelSelectors: { component: name } },
});
const DISKS = [
  { action: "latency", delay: "300ms" },
  { action: "fault", errno: 28 },
  { action: "fault", errno: 5, percent: 50 },
];
const HTTP_FAULTS = [{ abort: true }, { delay: "1s" }];
