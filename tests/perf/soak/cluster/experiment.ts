import { type Random, randomInt, seededRandom } from "@flotilla/base";
import { type FaultStep, type NodeNames, randomFaults } from "./faults.ts";

const MAX_FAULTS = 3;
const MAX_DELAYS_SECONDS = 8;

/**
 * What must be healthy before and after the faults: all nodes, DockerCoins, and the Redis whose
 * data is checked.
 */
const STEADY_STATE = [
  { name: "nodes", ready: { kind: "Node" } },
  { name: "deployments", ready: { kind: "Deployment" } },
  { name: "ledger", ready: { kind: "StatefulSet" } },
  { name: "page", http: { service: { name: "webui", path: "/json" } } },
];

/**
 * Composes an experiment of one to three faults, which begin within a few seconds. The same seed
 * leads to the same faults.
 */
export function randomExperiment(seed: number, nodes: NodeNames): object {
  const random = seededRandom(seed);
  const count = 1 + randomInt(random, MAX_FAULTS);
  const chosen = Array.from({ length: count }, () => {
    const faults = randomFaults(random, nodes);
    return faults[randomInt(random, faults.length)]!;
  });
  const templates = chosen.flatMap((fault, i) =>
    i === 0 ? [{ name: "fault-0", ...fault }] : later(`fault-${i}`, fault, random),
  );
  const children = chosen.map((_, i) => (i === 0 ? "fault-0" : `fault-${i}-later`));

  return {
    apiVersion: "flotilla.dev/v1alpha1",
    kind: "Experiment",
    metadata: { name: `soak-${seed}` },
    spec: {
      steadyState: STEADY_STATE,
      load: [
        { name: "writes", api: { verb: "write" } },
        { name: "etcd", etcd: {}, clients: 3, perSecond: 20 },
      ],
      restartBackOff: "none",
      faults: {
        entry: "all",
        templates: [{ name: "all", templateType: "Parallel", children }, ...templates],
      },
      expect: { recovery: "4m", linearizable: true, watches: "complete" },
      seed,
    },
  };
}

/** A fault that begins a few seconds after the first one. */
function later(name: string, fault: FaultStep, random: Random): object[] {
  return [
    { name: `${name}-later`, templateType: "Serial", children: [`${name}-pause`, name] },
    {
      name: `${name}-pause`,
      templateType: "Suspend",
      deadline: `${1 + randomInt(random, MAX_DELAYS_SECONDS)}s`,
    },
    { name, ...fault },
  ];
}
