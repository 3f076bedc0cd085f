import { readFileSync } from "node:fs";
import os from "node:os";
import { EndpointSlices, NetworkPolicies, Nodes, ServiceCIDRs, Services } from "@flotilla/api";
import { raceTimeout } from "@flotilla/base";
import {
  API_FAILOVER_FLAG,
  configureComponent,
  createClient,
  createEventRecorder,
  createInformerFactory,
  loadKubeconfig,
} from "@flotilla/client";
import {
  type Component,
  type FlagSpecs,
  type Flags,
  type MainDeps,
  runMain,
} from "@flotilla/process";
import { RestClientMetrics } from "@flotilla/process/client-metrics.ts";
import { registerBuildInfo } from "@flotilla/process/process-metrics.ts";
import { createProxy } from "./app.ts";
import { withConfigFile } from "./config-file.ts";
import { setConntrackTimeouts } from "./conntrack.ts";
import { healthResponder, isEligible, metricsResponder, serve } from "./health.ts";
import { HealthCheckServers } from "./health-checks.ts";
import { kernelMode } from "./kernel-mode/index.ts";
import { LocalRanges } from "./local-ranges.ts";
import { countEndpointConnections, createMetrics } from "./metrics.ts";
import { createEnforcer } from "./network-policy/index.ts";
import { localAddresses, nodeFamilies, nodePortAddresses } from "./node-addresses.ts";
import { SERVICE_LINK } from "./service-network/namespace.ts";
import { userspaceMode } from "./userspace-mode.ts";

const FLAGS = {
  ...API_FAILOVER_FLAG,
  config: {
    type: "string",
    default: "",
    help: "path to a KubeProxyConfiguration, whose fields take precedence over flags",
  },
  kubeconfig: {
    type: "string",
    default: "",
    help: "path to the kubeconfig with which to reach the API server",
  },
  "hostname-override": {
    type: "string",
    default: "",
    help: "the name of this node; default: the host name",
  },
  "cluster-cidr": {
    type: "list",
    default: [],
    help: "the cluster's pod CIDRs; traffic from them keeps its source IP",
  },
  "service-cluster-ip-range": {
    type: "list",
    default: ["10.96.0.0/12"],
    help: "Service CIDRs to route at startup; those of ServiceCIDR objects are added later; empty: don't manage routes",
  },
  "nodeport-addresses": {
    type: "list",
    default: [],
    help: 'CIDRs of the addresses that serve node ports, or "primary"; empty: all',
  },
  "bind-address": {
    type: "string",
    default: "0.0.0.0",
    help: 'this node\'s address, where --nodeport-addresses is "primary"',
  },
  "healthz-bind-address": {
    type: "string",
    default: "0.0.0.0:10256",
    help: "where /healthz is served; empty: disabled",
  },
  "metrics-bind-address": {
    type: "string",
    default: "127.0.0.1:10249",
    help: "where /metrics is served; empty: disabled",
  },
  "proxy-mode": {
    type: "string",
    default: "userspace",
    oneOf: ["userspace", "nftables"],
    help: "userspace: kube-proxy relays connections to services itself; nftables: it lets the kernel do that, which is faster",
  },
  "endpoint-retry": {
    type: "bool",
    default: false,
    help: "in userspace mode, try another endpoint if one refuses a connection or doesn't accept it within 250 ms",
  },
  "conntrack-tcp-timeout-established": {
    type: "duration",
    default: 24 * 3_600_000,
    help: "conntrack idle timeout for established TCP connections; 0: leave as is",
  },
  "conntrack-tcp-timeout-close-wait": {
    type: "duration",
    default: 3_600_000,
    help: "conntrack timeout for TCP connections in CLOSE_WAIT; 0: leave as is",
  },
  "min-sync-period": {
    type: "duration",
    default: 1000,
    help: "the minimum interval between two syncs",
  },
  "sync-period": { type: "duration", default: 30_000, help: "interval between full resyncs" },
} satisfies FlagSpecs;

/** How long the proxy waits for NetworkPolicies to sync at startup. */
const POLICY_WAIT_MS = 3_000;
const SUMMARY =
  "Serves the cluster's Services on this node: forwards connections to their endpoints.";

const readFile = (path: string): string => readFileSync(path, "utf8");

async function start(flags: Flags<typeof FLAGS>, deps: MainDeps): Promise<Component> {
  const config = {
    ...configureComponent(loadKubeconfig(flags.kubeconfig, readFile), flags, deps),
    userAgent: "kube-proxy",
  };
  const clientMetrics = new RestClientMetrics();
  const client = createClient({ ...deps, readFile, clientMetrics }, config);
  const informers = createInformerFactory({ ...deps, client });

  const serviceCIDRs = flags["service-cluster-ip-range"].filter((range) => range !== "");
  const nodeInterfaces = () => ({ ...os.networkInterfaces(), [SERVICE_LINK]: undefined });
  const nodeName = flags["hostname-override"] || os.hostname();
  const podRanges = flags["cluster-cidr"].filter((range) => range !== "");

  const metrics = createMetrics(nodeFamilies());
  clientMetrics.register(metrics.registry);
  registerBuildInfo(metrics.registry);

  const policies = createEnforcer(
    { ...deps, client, policies: informers.informer(NetworkPolicies) },
    nodeName,
  );
  setConntrackTimeouts(
    {
      establishedMs: flags["conntrack-tcp-timeout-established"],
      closeWaitMs: flags["conntrack-tcp-timeout-close-wait"],
    },
    deps.log,
  );

  const chooseMode = flags["proxy-mode"] === "nftables" ? kernelMode : userspaceMode;
  const mode = await chooseMode(
    {
      ...deps,
      policies,
      counts: metrics.counts,
      interfaces: nodeInterfaces,
      serviceRanges: () => ranges.all(),
    },
    { podRanges, routes: serviceCIDRs.length > 0, retry: flags["endpoint-retry"] },
  );
  countEndpointConnections(metrics, mode.forwarder);

  const ranges: LocalRanges = new LocalRanges(
    { ...deps, ranges: informers.informer(ServiceCIDRs), add: mode.add, remove: mode.remove },
    serviceCIDRs,
  );
  if (serviceCIDRs.length > 0) await ranges.start();

  const healthChecks = new HealthCheckServers({
    ...deps,
    serve,
    healthy: () => proxy.health().healthy,
  });
  const node = informers.informer(Nodes, { fieldSelector: `metadata.name=${nodeName}` });
  const proxy = createProxy(
    {
      ...deps,
      services: informers.informer(Services),
      slices: informers.informer(EndpointSlices),
      node,
      forwarder: mode.forwarder,
      metrics,
      healthChecks,
      onRules: (rules) => mode.applied(rules, node.lister.get(nodeName)),
      localAddresses: () => localAddresses(os.networkInterfaces()),
      nodePortAddresses: () =>
        nodePortAddresses(nodeInterfaces(), {
          nodePortAddresses: flags["nodeport-addresses"],
          serviceCIDRs,
          nodeIP: flags["bind-address"] === "0.0.0.0" ? undefined : flags["bind-address"],
        }),
    },
    {
      nodeName,
      minSyncPeriodMs: flags["min-sync-period"],
      syncPeriodMs: flags["sync-period"],
      sharesPorts: mode.sharesPorts,
      podRanges,
    },
  );

  const families = nodeFamilies();
  const healthState = () => ({
    ...proxy.health(),
    families,
    nowMs: deps.clock.now(),
    nodeEligible: isEligible(node.lister.get(nodeName)),
  });
  const servers: { close(): void }[] = [];
  if (flags["healthz-bind-address"]) {
    servers.push(await serve(flags["healthz-bind-address"], healthResponder(healthState)));
  }
  if (flags["metrics-bind-address"]) {
    servers.push(
      await serve(
        flags["metrics-bind-address"],
        metricsResponder(() => metrics.registry.metrics(), flags["proxy-mode"], deps.zPages),
      ),
    );
  }

  const stopped = new AbortController();
  informers.start(stopped.signal);
  // Policies should be synced before the first connection, but Services must work even if policies
  // can't be listed.
  void raceTimeout(deps.clock, POLICY_WAIT_MS, policies.start()).then(() => {
    if (stopped.signal.aborted) return;
    const events = createEventRecorder({ ...deps, client }, { component: "kube-proxy" });
    events.event({ kind: "Node", name: nodeName, uid: nodeName }, "Normal", "Starting", "");

    mode.prepare();
    return proxy.start();
  });

  return {
    async stop() {
      proxy.stop();
      policies.stop();
      stopped.abort();
      for (const server of servers) server.close();
      client.close();
    },
  };
}

await runMain("kube-proxy", SUMMARY, FLAGS, start, (argv) => withConfigFile(argv, readFile));
