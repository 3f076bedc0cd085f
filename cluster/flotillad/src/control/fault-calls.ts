import { unaryHandler } from "@flotilla/control";
import { UsageError } from "@flotilla/control/errors.ts";
import type { Handlers } from "@flotilla/rpc";
import type { ControlService } from "@flotilla/rpc/gen/flotilla/control/v1/control.ts";
import type { Daemon } from "../daemon/index.ts";
import type { LivePage } from "../dashboard/index.ts";
import { listeningPods } from "./listening.ts";

/**
 * Breaks parts of the cluster, and heals them.
 * @param page does what breaks something, so that it shows what a command does to the cluster
 */
export function faultCalls(daemon: Daemon, page: Pick<LivePage, "act" | "break">): Handlers<typeof ControlService> {
  const faults = daemon.faults.leases;
  return {
    act: unaryHandler((request) => page.act(request.action, request.target)),
    inject: unaryHandler(({ fault, owner, leaseMs }) => {
      if (!fault || leaseMs <= 0) throw new UsageError("give a fault, and lease_ms greater than 0");
      return faults.inject(fault, owner, leaseMs);
    }),
    break: unaryHandler((request) => page.break(request)),
    renew: unaryHandler(async ({ ids, leaseMs }) => ({ faults: await faults.renew(ids, leaseMs) })),
    heal: unaryHandler(async ({ ids }) =>
      ids.length > 0 ? { faults: await faults.heal(ids), causes: [], problems: [] } : daemon.faults.healAll(),
    ),
    prepareFaults: unaryHandler(async () => {
      await daemon.faults.agent.prepare();
      return {};
    }),
    listFaults: unaryHandler(async () => ({ faults: await faults.list() })),
    installChaos: unaryHandler(async () => {
      daemon.installChaos();
      return {};
    }),
    listening: unaryHandler(async ({ pods }) => {
      const cluster = daemon.cluster();
      const here = pods.filter(({ machine }) => cluster.machine(machine));
      return { pods: await listeningPods(daemon.faults.runtime, here) };
    }),
  };
}
