import type { KubeObject } from "@flotilla/api";
import { dns1123SubdomainErrors, portNameErrors, portNumberErrors } from "@flotilla/api/names.ts";
import { type Command, command } from "../../command.ts";
import { CommandError } from "../../errors.ts";
import { int, list, text } from "../../flags/flag.ts";
import { generator } from "./generator.ts";

const TCP = {
  tcp: list("A port, or a port and the container's port, such as 80:8080. May be repeated."),
};

interface ServiceOptions {
  readonly tcp: readonly string[];
  readonly clusterIP?: string;
  readonly nodePort?: number;
  readonly externalName?: string;
}

/** @throws CommandError if a port is invalid */
function buildService(
  name: string,
  type: string,
  { tcp, clusterIP = "", nodePort = 0, externalName }: ServiceOptions,
): KubeObject {
  if (clusterIP === "None" && type !== "ClusterIP") {
    throw new CommandError("ClusterIP=None can only be used with ClusterIP service type");
  }
  if (clusterIP !== "None" && tcp.length === 0 && type !== "ExternalName") {
    throw new CommandError("at least one tcp port specifier must be provided");
  }

  const labels = { app: name };
  const ports = tcp.map((spec) => ({
    name: spec.replace(":", "-"),
    protocol: "TCP",
    ...parsePorts(spec),
    ...(nodePort > 0 ? { nodePort } : {}),
  }));
  const spec = {
    ...(ports.length > 0 ? { ports } : {}),
    selector: labels,
    ...(clusterIP === "" ? {} : { clusterIP }),
    type,
    ...(externalName ? { externalName } : {}),
  };

  return {
    kind: "Service",
    apiVersion: "v1",
    metadata: { name, labels },
    spec,
    status: { loadBalancer: {} },
  };
}

function parsePorts(spec: string): { port: number; targetPort: number | string } {
  const [first = "", second] = spec.split(":");
  if (!/^\d+$/.test(first)) {
    throw new CommandError(`strconv.ParseUint: parsing ${JSON.stringify(first)}: invalid syntax`);
  }
  const port = Number(first);
  if (second === undefined) return { port, targetPort: port };
  const number = /^-?\d+$/.test(second);
  const problems = number ? portNumberErrors(Number(second)) : portNameErrors(second);
  if (problems.length > 0) throw new CommandError(problems.join(","));
  return { port, targetPort: number ? Number(second) : second };
}

const subcommand = { usage: "NAME [--tcp=PORT:TARGET] [--dry-run=server|client|none]" };

const clusterIP = generator({
  ...subcommand,
  name: "clusterip",
  summary: "Create a ClusterIP service",
  flags: { ...TCP, clusterip: text("The cluster IP, or None for a headless service.") },
  failure: "ClusterIP service: ",
  make: ({ flags }, name) =>
    buildService(name, "ClusterIP", { tcp: flags.tcp, clusterIP: flags.clusterip }),
});

const nodePort = generator({
  ...subcommand,
  name: "nodeport",
  summary: "Create a NodePort service",
  flags: { ...TCP, "node-port": int("The port on the nodes. 0 lets the server choose one.") },
  failure: "NodePort service: ",
  make: ({ flags }, name) =>
    buildService(name, "NodePort", { tcp: flags.tcp, nodePort: flags["node-port"] }),
});

const loadBalancer = generator({
  ...subcommand,
  name: "loadbalancer",
  summary: "Create a LoadBalancer service",
  flags: TCP,
  failure: "LoadBalancer service: ",
  make: ({ flags }, name) => buildService(name, "LoadBalancer", { tcp: flags.tcp }),
});

const externalName = generator({
  name: "externalname",
  summary: "Create an ExternalName service",
  usage: "NAME --external-name=HOST [--dry-run=server|client|none]",
  flags: { ...TCP, "external-name": text("The other host name.") },
  required: ["external-name"],
  failure: "ExternalName service: ",
  make({ flags }, name) {
    const host = flags["external-name"];
    if (dns1123SubdomainErrors(host).length > 0) {
      throw new CommandError(`invalid service external name ${host}`);
    }
    return buildService(name, "ExternalName", { tcp: flags.tcp, externalName: host });
  },
});

export const service: Command = command({
  name: "service",
  aliases: ["svc"],
  summary: "Create a service",
  usage: "(clusterip | externalname | loadbalancer | nodeport)",
  flags: {},
  subcommands: [clusterIP, nodePort, loadBalancer, externalName],
});
