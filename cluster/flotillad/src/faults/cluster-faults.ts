import { join } from "node:path";
import type { Clock, Logger, Random } from "@flotilla/base";
import type { Layout } from "@flotilla/cluster-spec";
import { componentEnv, controlPlanesOf, type Install, nodeCommand } from "@flotilla/cluster-spec";
import { FaultLeases, type FaultLeasesDeps, pinTarget, type SavedFault } from "@flotilla/control";
import { replaceVolatileFile } from "@flotilla/process";
import { readOptionalJson } from "@flotilla/process/optional-json.ts";
import { Channel } from "@flotilla/rpc";
import type { HealReply } from "@flotilla/rpc/control";
import { Supervised } from "@flotilla/supervisor";
import { etcdCredentials, loadAuthorities } from "../certificates/index.ts";
import { type Cluster, findTarget } from "../cluster/index.ts";
import type { Driver } from "../nodes/index.ts";
import { FaultAgent } from "./fault-agent.ts";
import { endExperiments, stopCauses } from "./fault-sources.ts";
import { openMemberChannel } from "./member-channel.ts";
import { once } from "./memoize.ts";
import { machineRuntime } from "./node-runtime.ts";
import { prepareFault } from "./prepare.ts";

export interface ClusterFaults {
  leases: FaultLeases;
  agent: FaultAgent;
  /** The process that makes the objects of Chaos Mesh's kinds work. */
  controller: Supervised;
  /** Heals all faults, and stops what would cause new ones. */
  healAll: () => Promise<HealReply>;
  /** Heals the faults of a flotillad that has died. */
  healLeftovers: () => Promise<void>;
  /** Connects to the port on which a member of the store serves its peers. Several callers share the connection. */
  member: (machine: string) => Promise<Channel>;
  /** Connects to the port on which a member serves its clients. */
  store: (machine: string) => Promise<Channel>;
  /** Connects to a machine's container runtime, in the same way. */
  runtime: (machine: string) => Pick<Channel, "call">;
}

/** Connects the faults of a cluster with its machines, its network and its folder. */
export function clusterFaults(
  layout: Layout,
  cluster: () => Cluster,
  ports: { clock: Clock; random: Random; log: Logger; driver: Driver; install: Install },
): ClusterFaults {
  const { clock, random, log, driver } = ports;
  const file = join(layout.run, "faults.json");
  const leftovers = readOptionalJson<SavedFault[]>(file) ?? [];
  const openMember = (port: "peer" | "client") => (name: string) => {
    const machine = controlPlanesOf(cluster().spec).find((machine) => machine.name === name)!;
    const authorities = loadAuthorities(layout, { now_ms: clock.now(), random });
    return openMemberChannel(layout, machine, port, etcdCredentials(authorities, clock, random), clock);
  };
  // Several faults may hit the same machine. They share its channels, which stay open as long as flotillad runs.
  const member = once(openMember("peer"));
  const store = once(openMember("client"));
  const runtime = once((name: string) => machineRuntime(name, new Channel(`unix://${layout.machine(name).criSocket}`, { clock })));
  const agent = new FaultAgent({
    clock,
    command: () => [...driver.enter(undefined), ...nodeCommand(ports.install, "fault-agent"), `--work-dir=${layout.run}`],
    env: componentEnv(ports.install),
  });
  const leasePorts: FaultLeasesDeps = {
    clock,
    random,
    log,
    settle: (fault) => pinTarget(fault, (text) => findTarget(cluster(), clock, text)),
    prepare: (id, fault) => prepareFault(cluster(), { clock, random, layout, driver, agent, member, store, runtime }, id, fault),
    save: (faults) => replaceVolatileFile(file, JSON.stringify(faults)),
  };
  const leases = new FaultLeases(leasePorts, leftovers);
  const controller = new Supervised(
    {
      component: "chaos",
      argv: () => [
        ...nodeCommand(ports.install, "chaos"),
        "--controller",
        `--control-socket=${layout.controlSocket}`,
        `--kubeconfig=${layout.adminKubeconfig}`,
      ],
      env: componentEnv(ports.install),
      logFile: join(layout.logs, "chaos.log"),
      recordFile: join(layout.run, "chaos.json"),
    },
    ports,
  );
  return {
    leases,
    agent,
    controller,
    member,
    store,
    runtime,
    async healAll() {
      const healing = leases.healAll();
      const experiments = endExperiments(layout);
      const { faults, problems } = await healing;
      try {
        // The API may only answer now, since a fault may have hit it.
        const objects = cluster().state.chaos ? await stopCauses(cluster().apiClient()) : [];
        return { faults, causes: [...experiments, ...objects], problems };
      } catch (error) {
        const problem = `could not stop Schedules and Workflows, which may break something again: ${(error as Error).message}`;
        return { faults, causes: experiments, problems: [...problems, problem] };
      }
    },
    healLeftovers: () => leases.healLeftovers(),
  };
}
