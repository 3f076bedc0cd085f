import { Resolver } from "node:dns/promises";
import { readFileSync } from "node:fs";
import { hostname } from "node:os";
import { FAILOVER_MODES } from "@flotilla/cluster-spec";
import type { DashboardOptions } from "@flotilla/dashboard-server";
import type { Component, FlagSpecs, Flags } from "@flotilla/process";
import type { HostDeps } from "../dependencies.ts";
import { hostLayout } from "../layout.ts";
import { installNode } from "../node-start.ts";
import { createSupervisor } from "../supervisor.ts";
import { firstStart, isMember } from "./first-start.ts";
import { readJoinCredentials, syncJoinCredentials } from "./join-credentials.ts";
import { checkOuterConflicts, egressRoute, NodeNetwork } from "./node-network.ts";
import { getNodeAddress, parseOrdinal } from "./ordinals.ts";
import { findPeers, namespaceDomain } from "./peers.ts";
import { renewCredentials } from "./renew-credentials.ts";

/** The name of the kubelet port in the headless Service. */
const PORT_NAME = "kubelet";

export const POD_FLAGS = {
  "nodes-service": {
    type: "string",
    default: "flotilla-nodes",
    help: "the headless Service of all nodes' pods",
  },
  endpoint: {
    type: "string",
    default: "",
    help: "host:port of the Service in front of all control planes",
  },
  "node-cidr": { type: "string", default: "10.200.0.0/16", help: "the node CIDR" },
  "pod-cidr": { type: "string", default: "10.201.0.0/16", help: "the pod CIDR" },
  "service-cidr": { type: "string", default: "10.202.0.0/16", help: "the Service CIDR" },
  failover: {
    type: "string",
    default: "default",
    oneOf: FAILOVER_MODES,
    help: "the failover mode of a new cluster",
  },
  "join-dir": {
    type: "string",
    default: "/etc/flotilla-join",
    help: "a directory with the files `token` and `certificate-key`, with which nodes join",
  },
  "dashboard-port": {
    type: "int",
    default: 7069,
    help: "the port of the dashboard, which each control plane has",
  },
  "dashboard-url": {
    type: "string",
    default: "",
    help: "the dashboard's external URL, if it is behind a proxy",
  },
  "dashboard-token-file": {
    type: "string",
    default: "",
    isFile: true,
    help: "file with the token that opens the dashboard; default: a random one",
  },
} as const satisfies FlagSpecs;

/**
 * Runs a node in this pod. The first start joins the cluster, and later ones reuse the data on its
 * volumes. Deleting the pod is like a power failure of the node.
 */
export async function startPodNode(
  deps: HostDeps,
  flags: Flags<typeof POD_FLAGS>,
): Promise<Component> {
  const name = hostname();
  const ordinal = parseOrdinal(name);
  if (!ordinal) {
    throw new Error(`"${name}" is not a pod name from a StatefulSet of Flotilla's Helm chart`);
  }

  const layout = hostLayout(name);
  const range = flags["node-cidr"];
  const address = getNodeAddress(range, ordinal);
  const network = await startNetwork(deps, flags, { name, range, address });

  const running: Component[] = [];
  const wireAddress = (stable: string) =>
    network.others.find((other) => other.stable === stable)?.pod ?? stable;
  const supervise = async () =>
    void running.push(
      await createSupervisor(layout, name, { ...deps, wireAddress }, dashboardOptions(flags)),
    );

  const node = {
    name,
    address,
    ordinal,
    ...readJoinCredentials(flags["join-dir"]),
    endpoint: flags.endpoint,
    podSubnet: flags["pod-cidr"],
    serviceSubnet: flags["service-cidr"],
    failover: flags.failover === "fast" ? ("fast" as const) : ("default" as const),
    certificateNames: ["localhost", "127.0.0.1"],
    otherControlPlanes: network.others
      .filter(({ role }) => role === "control-plane")
      .map(({ stable }) => stable),
  };
  if (isMember()) {
    await renewCredentials(deps, layout, node);
    // The pod may have a newer image than last time.
    await installNode(layout, deps.dist);
    await supervise();
  } else {
    await firstStart({ ...deps, supervise }, layout, node);
  }

  const isFirst = ordinal.role === "control-plane" && ordinal.number === 0;
  const stopSync = isFirst
    ? syncJoinCredentials(deps, () => readJoinCredentials(flags["join-dir"]))
    : () => {};
  return {
    async stop() {
      stopSync();
      network.close();
      await Promise.all(running.map((component) => component.stop()));
    },
  };
}

function dashboardOptions(flags: Flags<typeof POD_FLAGS>): DashboardOptions {
  const { "dashboard-port": port, "dashboard-url": url, "dashboard-token-file": tokenFile } = flags;
  const token = tokenFile ? readFileSync(tokenFile, "utf8").trim() : "";
  // The dashboard's Service targets the pod IP.
  return { host: "0.0.0.0", port, ...(url && { url }), ...(token && { token }) };
}

async function startNetwork(
  deps: HostDeps,
  flags: Flags<typeof POD_FLAGS>,
  { name, range, address }: { name: string; range: string; address: string },
): Promise<NodeNetwork> {
  const dns = new Resolver();
  const egress = await egressRoute(deps.path);
  checkOuterConflicts({ nodes: range, pods: flags["pod-cidr"], services: flags["service-cidr"] }, [
    egress.prefsrc,
    ...dns.getServers(),
  ]);
  const service = `${flags["nodes-service"]}.${namespaceDomain(readFileSync("/etc/resolv.conf", "utf8"))}`;
  const find = () => findPeers(dns, service, PORT_NAME, range, name);
  const network = new NodeNetwork(
    { ...deps, find },
    { range, self: { stable: address, pod: egress.prefsrc } },
  );
  await network.start(egress);
  return network;
}
