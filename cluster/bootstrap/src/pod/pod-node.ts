import { Resolver } from "node:dns/promises";
import { readFileSync } from "node:fs";
import { hostname } from "node:os";
import type { LivePageOptions } from "@flotilla/dashboard-server";
import type { Component, FlagSpecs, Flags } from "@flotilla/process";
import type { HostPorts } from "../dependencies.ts";
import { hostLayout } from "../layout.ts";
import { installNode } from "../node-start.ts";
import { createKeeper } from "../supervisor.ts";
import { firstStart, isMember } from "./first-start.ts";
import { keepInvitation, readInvitation } from "./join-credentials.ts";
import { checkSurroundings, MachineNetwork, wayOut } from "./node-network.ts";
import { addressOf, placeOf } from "./ordinals.ts";
import { findOthers, ownDomain } from "./peers.ts";
import { renewAccess } from "./renew-access.ts";

/** The name that the headless Service gives to the port of the kubelets. */
const PORT_NAME = "kubelet";

export const POD_FLAGS = {
  "machines-service": { type: "string", default: "flotilla-machines", help: "the headless Service of all nodes' pods" },
  endpoint: { type: "string", default: "", help: "host:port of the Service in front of all control planes" },
  "machine-cidr": { type: "string", default: "10.200.0.0/16", help: "the node CIDR" },
  "pod-cidr": { type: "string", default: "10.201.0.0/16", help: "the pod CIDR" },
  "service-cidr": { type: "string", default: "10.202.0.0/16", help: "the Service CIDR" },
  "join-dir": {
    type: "string",
    default: "/etc/flotilla-join",
    help: "a directory with the files `token` and `certificate-key`, with which nodes join",
  },
  "page-port": { type: "int", default: 7069, help: "the port of the dashboard, which each control plane has" },
  "page-url": { type: "string", default: "", help: "where browsers find the dashboard if a proxy leads there" },
  "page-token-file": {
    type: "string",
    default: "",
    isFile: true,
    help: "file with the token that opens the dashboard; default: a random one",
  },
} as const satisfies FlagSpecs;

/**
 * Runs a machine of the cluster in this pod. The first start makes it a member of the cluster, and later ones go on with the data on its
 * volumes. Whoever ends the pod switches the machine off, as in a power failure.
 */
export async function startPodMachine(ports: HostPorts, flags: Flags<typeof POD_FLAGS>): Promise<Component> {
  const name = hostname();
  const place = placeOf(name);
  if (!place) throw new Error(`"${name}" is not a pod name from a StatefulSet of Flotilla's Helm chart`);
  const layout = hostLayout(name);
  const range = flags["machine-cidr"];
  const address = addressOf(range, place);
  const network = await startNetwork(ports, flags, { name, range, address });
  const running: Component[] = [];
  const keep = () => void running.push(createKeeper(layout, name, ports, pageOptions(flags)));
  const machine = {
    ...{ name, address, place, ...readInvitation(flags["join-dir"]) },
    ...{ endpoint: flags.endpoint, podSubnet: flags["pod-cidr"], serviceSubnet: flags["service-cidr"] },
    certificateNames: ["localhost", "127.0.0.1"],
    otherControlPlanes: network.others.filter(({ role }) => role === "control-plane").map(({ lasting }) => lasting),
  };
  if (isMember()) {
    await renewAccess(ports, layout, machine);
    // The pod may have a newer image than last time.
    await installNode(layout, ports.dist);
    keep();
  } else await firstStart({ ...ports, keep }, layout, machine);
  const isFirst = place.role === "control-plane" && place.number === 0;
  const withdraw = isFirst ? keepInvitation(ports, () => readInvitation(flags["join-dir"])) : () => {};
  return {
    async stop() {
      withdraw();
      network.close();
      await Promise.all(running.map((component) => component.stop()));
    },
  };
}

function pageOptions(flags: Flags<typeof POD_FLAGS>): LivePageOptions {
  const { "page-port": port, "page-url": url, "page-token-file": tokenFile } = flags;
  const token = tokenFile ? readFileSync(tokenFile, "utf8").trim() : "";
  // The Service of the page leads to the pod's own address.
  return { host: "0.0.0.0", port, ...(url && { url }), ...(token && { token }) };
}

async function startNetwork(
  ports: HostPorts,
  flags: Flags<typeof POD_FLAGS>,
  { name, range, address }: { name: string; range: string; address: string },
): Promise<MachineNetwork> {
  const dns = new Resolver();
  const out = await wayOut(ports.path);
  checkSurroundings({ machines: range, pods: flags["pod-cidr"], services: flags["service-cidr"] }, [out.prefsrc, ...dns.getServers()]);
  const service = `${flags["machines-service"]}.${ownDomain(readFileSync("/etc/resolv.conf", "utf8"))}`;
  const find = () => findOthers(dns, service, PORT_NAME, range, name);
  const network = new MachineNetwork({ ...ports, find }, { range, own: { lasting: address, pod: out.prefsrc } });
  await network.start(out);
  return network;
}
