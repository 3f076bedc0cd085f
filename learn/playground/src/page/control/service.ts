import { leaseHolder, Steps, simpleFault } from "@flotilla/control";
import { HealedFaultError, NoSuchFaultError, UsageError } from "@flotilla/control/errors.ts";
import type { Key } from "@flotilla/recording";
import { Code, type Handlers, type Replies, RpcError } from "@flotilla/rpc";
import { ClusterConfig, type ControlService, type Progress, type StatusReply } from "@flotilla/rpc/gen/flotilla/control/v1/control.ts";
import { act, onlyAtHome } from "../../machines/act.ts";
import { findTarget, leaderOfStore, partsOf, type Status, statusOf } from "../../machines/targets.ts";
import type { Site } from "../site.ts";
import { urlOfService } from "./visit.ts";

function toGrpc(error: unknown): RpcError {
  if (error instanceof RpcError) return error;
  const code =
    error instanceof HealedFaultError ? Code.ABORTED : error instanceof NoSuchFaultError ? Code.NOT_FOUND : Code.FAILED_PRECONDITION;
  return new RpcError(code, (error as Error).message);
}

const answer =
  <Q, R>(handle: (request: Q) => R | Promise<R>) =>
  async (request: Q): Promise<R> => {
    try {
      return await handle(request);
    } catch (error) {
      throw toGrpc(error);
    }
  };

const LED = ["etcd", "kube-scheduler", "kube-controller-manager"];

/** Does what flotillad does for its users, in a cluster of pretended machines. What needs real ones says so. */
export function controlHandlers(site: Site): Handlers<typeof ControlService> {
  const { clock, cluster, faults, observation, simulator } = site;
  const { live, recording } = observation;
  const uidOf = async (pod: Key<"pod">) =>
    ((await recording.object(pod, clock.now())) as { metadata: { uid: string } } | undefined)?.metadata.uid;
  const refuse = (what: string) =>
    answer(() => {
      throw onlyAtHome(what);
    });
  /** Switches a machine, and tells when that is done. */
  const power =
    (does: string, change: (name: string) => Promise<void> | void) => (request: { machine: string }, replies: Replies<Progress>) => {
      const steps = new Steps(clock, (progress) => replies.send(progress));
      const { machine } = request;
      const work = async () => {
        if (!machine) throw onlyAtHome(`${does} a whole cluster`);
        if (!cluster.machine(machine)) throw new UsageError(`there is no node "${machine}"; see them with: flotilla status`);
        await steps.step("machine", `${does} ${machine}`, async () => change(machine));
      };
      work().then(
        () => replies.end(),
        (error) => replies.fail(toGrpc(error)),
      );
    };
  return {
    status: answer(() => statusOfCluster(site)),
    act: answer(({ action, target }) => act({ clock, cluster, live, uidOf }, action, target)),
    stop: power("Stopping", (name) => cluster.machine(name)!.switchOff()),
    start: power("Starting", async (name) => {
      const machine = cluster.machine(name)!;
      machine.switchOn();
      while (machine.parts.some(({ state }) => state === "exited")) await simulator.sleep(50);
    }),
    inject: answer(({ fault, owner, leaseMs }) => {
      if (!fault || leaseMs <= 0) throw new UsageError("give a fault, and lease_ms greater than 0");
      return faults.leases.inject(fault, owner, leaseMs);
    }),
    break: answer((request) => faults.leases.inject(simpleFault(request), request.owner, request.durationMs)),
    renew: answer(async ({ ids, leaseMs }) => ({ faults: await faults.leases.renew(ids, leaseMs) })),
    heal: answer(async ({ ids }) => {
      if (ids.length > 0) return { faults: await faults.leases.heal(ids), causes: [], problems: [] };
      return { ...(await faults.leases.healAll()), causes: [] };
    }),
    listFaults: answer(async () => ({ faults: await faults.leases.list() })),
    leader: answer(async ({ component }) => ({ identity: (await leaderOf(site, component)) ?? "" })),
    logs({ target: text, tailLines, previous }, replies) {
      if (previous) return replies.fail(toGrpc(new UsageError("here a component's log has all earlier runs; omit --previous")));
      const target = findTarget(cluster, live, text);
      if (target.kind !== "components") return replies.fail(toGrpc(new UsageError(`specify a component, such as kubelet@${text}`)));
      const lines = target.components.flatMap(({ component, machine }) =>
        // The members of the store log under the names of their machines.
        simulator.linesOf(component === "etcd" ? machine : `${component}-${machine}`),
      );
      const shown = tailLines < 0 ? lines : lines.slice(Math.max(0, lines.length - tailLines));
      replies.send({ data: Buffer.from(shown.map((line) => `${line.text}\n`).join("")) });
      replies.end();
    },
    serviceUrl: answer(async ({ namespace, name }) => ({ urls: [await urlOfService(site, namespace || "default", name)] })),
    up: (_request, replies) => replies.fail(toGrpc(onlyAtHome("Another configuration of the cluster"))),
    storeAccess: refuse("etcdctl"),
    enter: refuse("A shell on a node"),
  };
}

/** Identifies who leads a component: the machine and a part that differs each time, such as "cp1_7". */
async function leaderOf(site: Site, component: string): Promise<string | undefined> {
  if (component !== "etcd") return leaseHolder(site.clock, site.apiClient(), component);
  const machine = leaderOfStore(site.cluster);
  return machine && `${machine}_${site.cluster.members.get(machine)!.node!.status().term}`;
}

async function statusOfCluster(site: Site): Promise<StatusReply> {
  const { cluster, spec } = site;
  const leaders = await Promise.all(LED.map(async (component) => `${component}-${(await leaderOf(site, component))?.split("_")[0]}`));
  const isLeader = ({ name, state }: Status) => state === "running" && leaders.includes(name);
  return {
    config: ClusterConfig.create({ name: spec.name, apiPort: spec.apiPort, runtime: "pretended" }),
    state: "running",
    server: `https://${spec.name}:${spec.apiPort}`,
    machines: cluster.machines.map(({ facts, state }) => ({ ...facts, state, runtime: "pretended" })),
    components: partsOf(cluster)
      .map(statusOf)
      .map((part) => ({ ...part, leader: isLeader(part) })),
    warnings: [],
  };
}
