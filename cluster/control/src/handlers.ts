import type { Handlers } from "@flotilla/rpc";
import type { ControlService } from "@flotilla/rpc/control";
import { type ControlBackend, healFaults, injectFault } from "./backend.ts";
import { UsageError } from "./errors.ts";
import { streamHandler, unaryHandler } from "./grpc-errors.ts";
import { Steps } from "./progress.ts";
import { hasLeaderElection } from "./targets.ts";

type ControlHandlers = Handlers<typeof ControlService>;

/**
 * Implements flotilla.control.v1 for a backend: validates requests, fills in defaults and maps
 * errors to gRPC codes.
 */
export const controlHandlers = (backend: ControlBackend): ControlHandlers => ({
  ...statusHandlers(backend),
  ...faultHandlers(backend),
  ...lifecycleHandlers(backend),
  ...accessHandlers(backend),
});

function statusHandlers(backend: ControlBackend): ControlHandlers {
  const logs = backend.logs?.bind(backend);
  return {
    status: unaryHandler(async () => {
      const reply = await backend.status();
      return { ...reply, warnings: [...reply.warnings, ...backend.faults.leases.problems()] };
    }),
    leader: unaryHandler(async ({ component }) => {
      if (!hasLeaderElection(component)) {
        throw new UsageError(
          `"${component}" has no leader; use etcd, kube-scheduler or kube-controller-manager`,
        );
      }
      return { identity: (await backend.leader(component)) ?? "" };
    }),
    logs:
      logs &&
      streamHandler(async (request, send, signal) => {
        for await (const data of logs(request, signal)) send({ data });
      }),
  };
}

function faultHandlers(backend: ControlBackend): ControlHandlers {
  const { leases } = backend.faults;
  return {
    runAction: unaryHandler(({ action, target }) => backend.act(action, target)),
    inject: unaryHandler((request) => injectFault(backend, request)),
    renew: unaryHandler(async ({ ids, leaseMs }) => ({ faults: await leases.renew(ids, leaseMs) })),
    heal: unaryHandler(({ ids }) => healFaults(backend, ids)),
    listFaults: unaryHandler(async () => ({ faults: await leases.list() })),
    prepareFaults: unaryHandler(async () => {
      await backend.prepareFaults?.();
      return {};
    }),
  };
}

function lifecycleHandlers(backend: ControlBackend): ControlHandlers {
  const { clock } = backend;
  const up = backend.up?.bind(backend);
  const start = backend.start?.bind(backend);
  const stop = backend.stop?.bind(backend);
  return {
    up:
      up &&
      streamHandler(({ cluster, timeoutMs, discard }, send, canceled) => {
        if (!cluster) throw new UsageError("cluster is missing");
        return up(cluster, { timeoutMs, discard, steps: new Steps(clock, send), canceled });
      }),
    start:
      start &&
      streamHandler(({ node, timeoutMs }, send) => start(node, timeoutMs, new Steps(clock, send))),
    stop: stop && streamHandler(({ node }, send) => stop(node, new Steps(clock, send))),
  };
}

function accessHandlers(backend: ControlBackend): ControlHandlers {
  const kubeconfig = backend.kubeconfig?.bind(backend);
  const etcdAccess = backend.etcdAccess?.bind(backend);
  const nodeShell = backend.nodeShell?.bind(backend);
  const dashboard = backend.dashboard?.bind(backend);
  const serviceUrls = backend.serviceUrls?.bind(backend);
  const tunnel = backend.tunnel?.bind(backend);
  return {
    kubeconfig: kubeconfig && unaryHandler(() => kubeconfig()),
    etcdAccess: etcdAccess && unaryHandler(() => etcdAccess()),
    nodeShell: nodeShell && unaryHandler(({ node }) => nodeShell(node)),
    dashboard: dashboard && unaryHandler(({ once }) => dashboard(once)),
    serviceUrl:
      serviceUrls &&
      unaryHandler(async (request) => ({
        urls: await serviceUrls({ ...request, namespace: request.namespace || "default" }),
      })),
    openTunnel: tunnel && unaryHandler(async ({ address }) => ({ socket: await tunnel(address) })),
  };
}
