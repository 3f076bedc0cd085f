import type { Container, KubeObject, LabelSelector } from "@flotilla/api";
import { type Call, command } from "../command.ts";
import { CommandError } from "../errors.ts";
import { text } from "../flags/flag.ts";
import { FILE_FLAGS } from "../objects/files.ts";
import type { ResourceInfo } from "../objects/found.ts";
import { lastApplied } from "../objects/last-applied.ts";
import { OVERRIDE_FLAGS, overridden } from "../objects/overrides.ts";
import { findTargets, forEach } from "../objects/targets.ts";
import { createFlags, resultPrinter, writeQuery } from "../objects/write.ts";

const MAX_NAME_LENGTH = 63;
// This command has no --validate flag.
const { validate: _, ...CREATE_FLAGS } = createFlags("kubectl-expose");

const FLAGS = {
  ...CREATE_FLAGS,
  ...FILE_FLAGS,
  ...OVERRIDE_FLAGS,
  "cluster-ip": text("The cluster IP, or None for a headless service."),
  "external-ip": text("Another address at which the nodes accept connections for the service."),
  labels: text("Labels of the service.", "l"),
  "load-balancer-ip": text("The IP address to assign to the load balancer."),
  name: text("The name of the service. By default it has the name of the object."),
  port: text("The service's port. By default it is the port of the container."),
  protocol: text("TCP, UDP or SCTP."),
  selector: text("The labels of the pods. By default they follow from the object."),
  "session-affinity": text("ClientIP routes all connections of a client to the same pod."),
  "target-port": text("The container's port, as a number or a name."),
  type: text("ClusterIP, NodePort, LoadBalancer or ExternalName."),
};
type Flags = Call<typeof FLAGS>["flags"];

export const expose = command({
  name: "expose",
  summary: "Create a service for the pods of an object",
  usage:
    "(-f FILE | TYPE NAME) [--port=port] [--protocol=TCP|UDP|SCTP] [--target-port=number-or-name] [--name=name] [--type=type]",
  examples: [
    [
      "kubectl expose deployment web --port=80 --target-port=8080",
      "A service at port 80 for port 8080 of the pods",
    ],
    [
      "kubectl expose pod web-1 --port=80 --name=one --type=NodePort",
      "A service at a port of each node, for one pod",
    ],
  ],
  flags: FLAGS,
  async run(call) {
    const { flags, server, namespace, context } = call;
    const report = await resultPrinter(call, "given");
    await forEach(await findTargets(call, call.args), async (found) => {
      const generated = overridden(buildService(found, flags), flags.overrides);
      if (flags["dry-run"] === "client") {
        const { name, ...rest } = generated.metadata;
        return report(
          context.explicitNamespace
            ? { ...generated, metadata: { name, namespace, ...rest } as KubeObject["metadata"] }
            : generated,
          "exposed",
        );
      }
      const body = flags["save-config"] ? lastApplied(generated) : generated;
      report(
        await server.request(`/api/v1/namespaces/${namespace}/services`, {
          method: "POST",
          body,
          query: writeQuery(call),
        }),
        "exposed",
      );
    });
  },
});

/** How to get the containers and the pod selector of each kind that can be exposed. */
const EXPOSABLE: Record<
  string,
  // biome-ignore lint/suspicious/noExplicitAny: JSON whose shape is known only at run time
  { containers(spec: any): Container[]; selector(object: any): Record<string, string> }
> = {
  Pod: {
    containers: (spec) => spec.containers,
    selector: ({ metadata }) => {
      if (Object.keys(metadata.labels ?? {}).length > 0) return metadata.labels;
      throw new CommandError(
        "couldn't retrieve selectors via --selector flag or introspection: the pod has no labels and cannot be exposed",
      );
    },
  },
  Service: {
    containers: (spec) => [
      {
        name: "",
        // biome-ignore lint/suspicious/noExplicitAny: JSON whose shape is known only at run time
        ports: spec.ports?.map(({ port, protocol }: any) => ({ containerPort: port, protocol })),
      },
    ],
    selector: ({ spec, metadata }) => {
      if (spec.selector) return spec.selector;
      throw new CommandError(
        `couldn't retrieve selectors via --selector flag or introspection: the service ${metadata.name} has no pod selector set`,
      );
    },
  },
  ReplicationController: {
    containers: (spec) => spec.template.spec.containers,
    selector: ({ spec }) => spec.selector,
  },
  Deployment: {
    containers: (spec) => spec.template.spec.containers,
    selector: ({ spec }) => equalityLabels(spec.selector),
  },
  ReplicaSet: {
    containers: (spec) => spec.template.spec.containers,
    selector: ({ spec }) => equalityLabels(spec.selector),
  },
};

function equalityLabels({
  matchLabels = {},
  matchExpressions = [],
}: LabelSelector): Record<string, string> {
  if (matchExpressions.length > 0) {
    throw new CommandError(
      "couldn't retrieve selectors via --selector flag or introspection: couldn't convert expressions - \"[]\" to map-based selector format",
    );
  }
  return matchLabels;
}

function buildService({ kind, name, object }: ResourceInfo, flags: Flags): KubeObject {
  const exposable = EXPOSABLE[kind.kind];
  if (!exposable) {
    throw new CommandError(`cannot expose a ${kind.kind}${kind.group && `.${kind.group}`}`);
  }

  const selector = flags.selector === "" ? exposable.selector(object) : parseLabels(flags.selector);
  const declared = (exposable.containers(object["spec"]) ?? []).flatMap(
    ({ ports = [] }) => ports ?? [],
  );
  const portNumbers =
    flags.port === ""
      ? [...new Set(declared.map(({ containerPort }) => String(containerPort)))]
      : flags.port.split(",");
  if (portNumbers.length === 0 && flags["cluster-ip"] !== "None") {
    throw new CommandError("couldn't find port via --port flag or introspection");
  }

  const labels = flags.labels === "" ? object.metadata.labels : parseLabels(flags.labels);
  const spec = {
    ports: portNumbers.flatMap((number, at) =>
      buildPorts(number, portNumbers.length > 1 ? `port-${at + 1}` : "", declared, flags),
    ),
    selector,
    ...(flags["cluster-ip"] === "" ? {} : { clusterIP: flags["cluster-ip"] }),
    ...(flags.type === "" ? {} : { type: flags.type }),
    ...(flags["external-ip"] === "" ? {} : { externalIPs: [flags["external-ip"]] }),
    ...(flags["session-affinity"] === ""
      ? {}
      : { sessionAffinity: parseAffinity(flags["session-affinity"]) }),
    ...(flags.type === "LoadBalancer" && flags["load-balancer-ip"] !== ""
      ? { loadBalancerIP: flags["load-balancer-ip"] }
      : {}),
  };

  const metadata = {
    name: flags.name || name.slice(0, MAX_NAME_LENGTH),
    ...(labels && Object.keys(labels).length > 0 ? { labels } : {}),
  };
  return { kind: "Service", apiVersion: "v1", metadata, spec, status: { loadBalancer: {} } };
}

interface DeclaredPort {
  readonly containerPort?: number;
  readonly protocol?: string;
}

/**
 * Builds the Service ports for a port number. A port that the containers use with several protocols
 * becomes several ports of the service.
 */
function buildPorts(
  number: string,
  name: string,
  declared: readonly DeclaredPort[],
  flags: Flags,
): object[] {
  if (!/^-?\d+$/.test(number)) {
    throw new CommandError(`strconv.Atoi: parsing ${JSON.stringify(number)}: invalid syntax`);
  }
  const port = Number(number);
  const targetPort = parseTargetPort(flags["target-port"]) ?? port;
  const known = declared
    .filter(({ containerPort }) => containerPort === port)
    .map(({ protocol }) => protocol || "TCP");
  const protocols = flags.protocol === "" ? [...new Set(known)] : [flags.protocol];
  if (protocols.length <= 1) {
    return [
      { ...(name === "" ? {} : { name }), protocol: protocols[0] ?? "TCP", port, targetPort },
    ];
  }
  return protocols.map((protocol) => ({
    name: `${name || "port-1"}-${protocol.toLowerCase()}`,
    protocol,
    port,
    targetPort,
  }));
}

/** Returns the port's number or name, or undefined if the flag is empty. */
function parseTargetPort(value: string): number | string | undefined {
  if (value === "") return undefined;
  return /^\d+$/.test(value) ? Number(value) : value;
}

function parseAffinity(value: string): string {
  if (value === "None" || value === "ClientIP") return value;
  throw new CommandError(`unknown session affinity: ${value}`);
}

/**
 * Parses labels such as "app=web,tier=front".
 * @throws CommandError
 */
export function parseLabels(text: string): Record<string, string> {
  return Object.fromEntries(
    text.split(",").map((spec) => {
      const [key = "", value, ...more] = spec.split("=");
      if (value === undefined || more.length > 0) {
        throw new CommandError(`unexpected label spec: ${spec}`);
      }
      if (key === "") throw new CommandError("unexpected empty label key");
      return [key, value];
    }),
  );
}
