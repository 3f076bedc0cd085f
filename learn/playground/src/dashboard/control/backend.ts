import { getDistribution } from "@flotilla/cluster-spec/distribution.ts";
import { type ControlBackend, leaseHolder } from "@flotilla/control";
import { UsageError } from "@flotilla/control/errors.ts";
import type { Key } from "@flotilla/recording";
import { ClusterSummary, type StatusReply } from "@flotilla/rpc/control";
import { getShortcuts } from "../../components/failover.ts";
import { act, needsRealCluster } from "../../nodes/actions.ts";
import { getLogName } from "../../nodes/component.ts";
import {
  etcdLeader,
  findTarget,
  getComponentStatus,
  listComponents,
  type Status,
} from "../../nodes/targets.ts";
import type { Playground } from "../playground.ts";
import { urlOfService } from "./service-url.ts";

const LEADER_ELECTED = ["etcd", "kube-scheduler", "kube-controller-manager"];

/**
 * Returns the control backend of the simulated cluster. Operations that need real nodes are
 * rejected with a hint.
 */
export function controlBackend(playground: Playground): ControlBackend {
  const { clock, cluster, faults, observation, simulator } = playground;
  const { live, recording } = observation;

  const findUid = async (pod: Key<"pod">) =>
    ((await recording.object(pod, clock.now())) as { metadata: { uid: string } } | undefined)
      ?.metadata.uid;
  const unsupported = (what: string) => () => {
    throw needsRealCluster(what);
  };
  const nodeNamed = (name: string, verb: string) => {
    if (!name) throw needsRealCluster(`${verb} a whole cluster`);
    const node = cluster.node(name);
    if (!node) throw new UsageError(`there is no node "${name}"; see them with: flotilla status`);
    return node;
  };

  return {
    clock,
    faults,
    act: (action, target) => act({ clock, cluster, live, findUid }, action, target),
    status: () => statusOfCluster(playground),
    leader: (component) => identifyLeader(playground, component),
    stop(name, steps) {
      const node = nodeNamed(name, "Stopping");
      return steps.step("node", `Stopping ${name}`, async () => node.powerOff());
    },
    start(name, _timeoutMs, steps) {
      const node = nodeNamed(name, "Starting");
      return steps.step("node", `Starting ${name}`, async () => {
        node.powerOn();
        while (node.components.some(({ state }) => state === "exited")) await simulator.sleep(50);
      });
    },
    async *logs({ target: text, tailLines, previous }) {
      if (previous) {
        throw new UsageError("here a component's log has all earlier runs; omit --previous");
      }
      const target = findTarget(cluster, live, text);
      if (target.kind !== "components") {
        throw new UsageError(`specify a component, such as kubelet@${text}`);
      }

      const lines = target.components.flatMap((component) =>
        simulator.listLines(getLogName(component)),
      );
      const tail = tailLines < 0 ? lines : lines.slice(Math.max(0, lines.length - tailLines));
      yield Buffer.from(tail.map((line) => `${line.text}\n`).join(""));
    },
    serviceUrls: async ({ namespace, name }) => [await urlOfService(playground, namespace, name)],
    up: unsupported("Another configuration of the cluster"),
    etcdAccess: unsupported("etcdctl"),
    nodeShell: unsupported("A shell on a node"),
  };
}

/**
 * Identifies a component's leader by its node and a suffix that changes with each term, such as
 * "cp1_7".
 */
async function identifyLeader(
  playground: Playground,
  component: string,
): Promise<string | undefined> {
  if (component !== "etcd") return leaseHolder(playground.clock, playground.apiClient(), component);
  const node = etcdLeader(playground.cluster);
  return node && `${node}_${playground.cluster.members.get(node)?.node?.status().term}`;
}

async function statusOfCluster(playground: Playground): Promise<StatusReply> {
  const { cluster, spec } = playground;
  const leaders = await Promise.all(
    LEADER_ELECTED.map(
      async (component) =>
        `${component}-${(await identifyLeader(playground, component))?.split("_")[0]}`,
    ),
  );
  const isLeader = ({ name, state }: Status) => state === "running" && leaders.includes(name);
  return {
    config: ClusterSummary.create({
      name: spec.name,
      runtime: "simulated",
      failover: spec.failover,
    }),
    state: "running",
    server: `https://${spec.name}:${spec.apiPort}`,
    nodes: cluster.nodes.map(({ facts, state }) => ({ ...facts, state, runtime: "simulated" })),
    components: listComponents(cluster)
      .map(getComponentStatus)
      .map((status) => ({ ...status, leader: isLeader(status) })),
    distribution: getDistribution({}).description,
    proxyMode: "",
    failoverShortcuts: getShortcuts(spec.failover),
    warnings: [],
  };
}
