import { readFileSync } from "node:fs";
import os from "node:os";
import { EndpointSlices, NetworkPolicies, Nodes, ServiceCIDRs, Services } from "@flotilla/api";
import { raceTimeout } from "@flotilla/base";
import { createClient, createInformerFactory, loadKubeconfig } from "@flotilla/client";
import { type FlagSpecs, runMain } from "@flotilla/process";
import { createProxy } from "./assemble.ts";
import { setConntrackTimeouts } from "./conntrack.ts";
import { healthResponder, isEligible, metricsResponder, serve } from "./health.ts";
import { HealthCheckServers } from "./health-checks.ts";
import { kernelMode } from "./kernel-mode/index.ts";
import { LocalRanges } from "./local-ranges.ts";
import { createMetrics } from "./metrics.ts";
import { createEnforcer } from "./network-policy/index.ts";
import { machineFamilies, nodePortAddresses, ownAddresses } from "./node-addresses.ts";
import { SERVICE_LINK } from "./service-network/namespace.ts";
import { userspaceMode } from "./userspace-mode.ts";

const FLAGS = {
  kubeconfig: { type: "string", default: "", help: "path to the kubeconfig with which to reach the API server" },
  "hostname-override": { type: "string", default: "", help: "the name of this node; default: the host name" },
  "cluster-cidr": {
    type: "list",
    default: [],
    help: "the ranges of pod addresses in the cluster, whose connections keep their address on the way to an endpoint",
  },
  "service-cluster-ip-range": {
    type: "list",
    default: ["10.96.0.0/12"],
    help: "the ranges of service addresses, for which this machine gets routes at start, and later for those of all ServiceCIDRs; empty: leave routes alone",
  },
  "nodeport-addresses": { type: "list", default: [], help: 'CIDRs of the addresses that serve node ports, or "primary"; empty: all' },
  "bind-address": { type: "string", default: "0.0.0.0", help: 'this node\'s address, where --nodeport-addresses is "primary"' },
  "healthz-bind-address": { type: "string", default: "0.0.0.0:10256", help: "where /healthz is served; empty: nowhere" },
  "metrics-bind-address": { type: "string", default: "127.0.0.1:10249", help: "where /metrics is served; empty: nowhere" },
  "proxy-mode": {
    type: "string",
    default: "userspace",
    oneOf: ["userspace", "nftables"],
    help: "userspace: kube-proxy relays connections to services itself; nftables: it lets the kernel do that, which is faster",
  },
  "conntrack-tcp-timeout-established": {
    type: "duration",
    default: 24 * 3_600_000,
    help: "how long the kernel remembers quiet TCP connections; 0: leave its setting alone",
  },
  "conntrack-tcp-timeout-close-wait": {
    type: "duration",
    default: 3_600_000,
    help: "how long the kernel remembers half-closed TCP connections; 0: leave its setting alone",
  },
  "min-sync-period": { type: "duration", default: 10, help: "changes that come this close together are applied together" },
  "sync-period": { type: "duration", default: 30_000, help: "how often everything is planned anew" },
} satisfies FlagSpecs;

/** How long the proxy waits for the NetworkPolicies at its start. */
const POLICY_WAIT_MS = 3_000;
const SUMMARY = "Serves the cluster's Services on this node: forwards connections to their endpoints.";

await runMain("kube-proxy", SUMMARY, FLAGS, async (flags, ports) => {
  const readFile = (path: string) => readFileSync(path, "utf8");
  const config = { ...loadKubeconfig(flags.kubeconfig, readFile), userAgent: "kube-proxy" };
  const client = createClient({ ...ports, readFile }, config);
  const informers = createInformerFactory({ ...ports, client });
  const serviceCIDRs = flags["service-cluster-ip-range"].filter((range) => range !== "");
  const machineInterfaces = () => ({ ...os.networkInterfaces(), [SERVICE_LINK]: undefined });
  const nodeName = flags["hostname-override"] || os.hostname();
  const podRanges = flags["cluster-cidr"].filter((range) => range !== "");
  const metrics = createMetrics();
  const policies = createEnforcer({ ...ports, client, policies: informers.informer(NetworkPolicies) }, nodeName);
  setConntrackTimeouts(
    { established_ms: flags["conntrack-tcp-timeout-established"], closeWait_ms: flags["conntrack-tcp-timeout-close-wait"] },
    ports.log,
  );
  const chooseMode = flags["proxy-mode"] === "nftables" ? kernelMode : userspaceMode;
  const mode = await chooseMode(
    { ...ports, policies, counts: metrics.counts, interfaces: machineInterfaces, serviceRanges: () => ranges.all() },
    { podRanges, routes: serviceCIDRs.length > 0 },
  );
  const ranges: LocalRanges = new LocalRanges(
    { ...ports, ranges: informers.informer(ServiceCIDRs), add: mode.add, remove: mode.remove },
    serviceCIDRs,
  );
  if (serviceCIDRs.length > 0) await ranges.start();
  const healthChecks = new HealthCheckServers({ ...ports, serve, healthy: () => proxy.health().healthy });
  const node = informers.informer(Nodes, { fieldSelector: `metadata.name=${nodeName}` });
  const proxy = createProxy(
    {
      ...ports,
      services: informers.informer(Services),
      slices: informers.informer(EndpointSlices),
      node,
      forwarder: mode.forwarder,
      metrics,
      healthChecks,
      onRules: (rules) => mode.applied(rules, node.lister.get(nodeName)),
      ownAddresses: () => ownAddresses(os.networkInterfaces()),
      nodePortAddresses: () =>
        nodePortAddresses(machineInterfaces(), {
          nodePortAddresses: flags["nodeport-addresses"],
          serviceCIDRs,
          nodeIP: flags["bind-address"] === "0.0.0.0" ? undefined : flags["bind-address"],
        }),
    },
    { nodeName, minSyncPeriod_ms: flags["min-sync-period"], syncPeriod_ms: flags["sync-period"], sharesPorts: mode.sharesPorts, podRanges },
  );
  const families = machineFamilies();
  const facts = () => ({
    ...proxy.health(),
    families,
    now_ms: ports.clock.now(),
    nodeEligible: isEligible(node.lister.get(nodeName)),
  });
  const servers: { close(): void }[] = [];
  if (flags["healthz-bind-address"]) servers.push(await serve(flags["healthz-bind-address"], healthResponder(facts)));
  if (flags["metrics-bind-address"]) {
    servers.push(
      await serve(
        flags["metrics-bind-address"],
        metricsResponder(() => metrics.registry.metrics(), flags["proxy-mode"], ports.zPages),
      ),
    );
  }
  const stopped = new AbortController();
  informers.start(stopped.signal);
  // The policies must be known before the first connection. But services must work even if the API server doesn't show any policies.
  void raceTimeout(ports.clock, POLICY_WAIT_MS, policies.start()).then(() => {
    if (stopped.signal.aborted) return;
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
});
