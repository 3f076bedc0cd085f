import type { ControlBackend } from "@flotilla/control";
import { resolveTarget } from "@flotilla/control";
import { UsageError } from "@flotilla/control/errors.ts";
import { takeCensus } from "@flotilla/dashboard-server";
import type { ServiceUrlRequest } from "@flotilla/rpc/control";
import { previousContainerLog, readLog } from "@flotilla/supervisor";
import type { Cluster } from "../cluster/index.ts";
import type { Daemon } from "../daemon/index.ts";
import type { Dashboard } from "../dashboard/index.ts";
import { HOLLOW_COMPONENT, hollowLogFile } from "../nodes/index.ts";
import { etcdAccess } from "./etcd-access.ts";
import { status } from "./status.ts";

/**
 * Returns the control backend of a cluster whose nodes all run on this host. Actions go through the
 * dashboard, which records them.
 */
export function controlBackend(daemon: Daemon, dashboard: Dashboard): ControlBackend {
  const { clock } = daemon.deps;

  return {
    clock,
    faults: daemon.faults,
    act: (action, target) => dashboard.act(action, target),
    beforeFault: () => dashboard.beforeFault(),
    prepareFaults: () => daemon.faults.warmUp(),
    async status() {
      const reply = await status(daemon.cluster());
      return reply.nodes.some(({ pool }) => pool)
        ? { ...reply, census: takeCensus(dashboard.observer) }
        : reply;
    },
    leader: (component) => daemon.cluster().leader(component),
    up: (request, options) => daemon.up(request, options),
    start: (node, timeoutMs, steps) => daemon.start(node, timeoutMs, steps),
    stop: (node, steps) => daemon.stop(node, steps),
    async *logs({ target, tailLines, follow, previous }, signal) {
      yield* readLog(await logFile(daemon, target, previous), tailLines, follow, clock, signal);
    },
    kubeconfig: () => daemon.kubeconfig(),
    etcdAccess: () => etcdAccess(daemon.cluster(), daemon.deps),
    nodeShell: (node) => daemon.enter(node),
    dashboard(once) {
      const port = daemon.running()?.serviceProxy.port;
      return { url: dashboard.url({ once }), servicesUrl: port ? `http://localhost:${port}` : "" };
    },
    serviceUrls: (request) => serviceUrls(daemon.cluster(), request),
    tunnel: (address) => daemon.cluster().tunnels.open(address),
  };
}

async function serviceUrls(
  cluster: Cluster,
  { namespace, name, colocated }: ServiceUrlRequest,
): Promise<string[]> {
  if (cluster.serviceProxy.isPublished && !colocated) {
    return cluster.serviceProxy.urls(namespace, name);
  }
  const urls = await cluster.forwards.urls(namespace, name);
  cluster.state.forwards = cluster.forwards.list();
  cluster.save();
  return urls;
}

/**
 * Returns the log of a component.
 * @throws UsageError if the target is no component, or has no log
 */
async function logFile(daemon: Daemon, targetName: string, previous: boolean): Promise<string> {
  const cluster = daemon.cluster();
  // All hollow nodes share one log.
  const isHollow =
    targetName === HOLLOW_COMPONENT
      ? cluster.spec.hollowPools
      : cluster.hollow.has(targetName.replace(/^kubelet@/, ""));
  if (isHollow) return hollowLogFile(cluster.layout);

  const components = await cluster.components();
  const names = cluster.all().map((node) => node.name);
  const leaders = /-leader$/.test(targetName) ? await cluster.leaders() : {};
  const target = resolveTarget(targetName, names, components, leaders);
  if (target.kind === "unknown") throw new UsageError(target.why);
  if (target.kind !== "components") {
    throw new UsageError(`${target.name} is a node; specify a component: kubelet@${target.name}`);
  }

  const { component, node: name } = target.components[0]!;
  const node = cluster.node(name);
  if (previous) {
    if (node?.isService(component)) {
      throw new UsageError(
        `${targetName} does not run in a container, and its log includes all previous runs; omit --previous`,
      );
    }
    const earlier = previousContainerLog(cluster.layout.node(name).podLogs, component);
    if (!earlier) throw new UsageError(`previous terminated container of ${targetName} not found`);
    return earlier;
  }

  const file = node?.logFiles(component)[0];
  if (!file) throw new UsageError(`${targetName} has not written a log yet`);
  return file;
}
