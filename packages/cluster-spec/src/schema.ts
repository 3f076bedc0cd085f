// Declares every option of a cluster: its type, its documentation, its flag, and whether it can
// change. After editing this file, run `npm run gen`.

import { port, text, textMap } from "@flotilla/api/custom/file-format.ts";
import * as z from "zod";
import type { FieldRules } from "./fields.ts";
import { COMPONENTS } from "./flags.ts";
import { MAX_CONTROL_PLANES, MAX_HOLLOW_NODES, MAX_NODE_PORTS, MAX_WORKERS } from "./spec.ts";

/** The rules of the fields. `register` must be the last call of a field's declaration. */
export const RULES = z.registry<FieldRules>();

/**
 * A component's flags by name. Values may have any type, since users write 4, true and "4" in YAML.
 */
const flags = z.record(z.string(), z.unknown());

// The kubelet gets the mounts in one flag of the form path=hostPath,path=hostPath, so neither path
// may contain a comma.
const mount = z.strictObject({
  hostPath: z
    .string()
    .regex(/^[^,]+$/)
    .describe(
      "A file or directory on the host. A relative path starts at the directory of the cluster file.",
    ),
  containerPath: z
    .string()
    .regex(/^\/[^,=]+$/)
    .describe("The absolute path under which the node sees it."),
  readOnly: z
    .boolean()
    .optional()
    .describe("Whether pods can only read it, whatever their volume mounts say."),
});
const portMapping = z.strictObject({
  containerPort: port.describe("The port on the node."),
  hostPort: port.describe(
    "The port on the host. It must be unique in the cluster for its protocol.",
  ),
  listenAddress: text.optional().describe("The host address to listen on. Defaults to 127.0.0.1."),
  protocol: z.enum(["TCP", "UDP"]).optional().describe("The protocol to forward. Defaults to TCP."),
});
const taint = z.strictObject({
  key: text.describe("The taint's key."),
  value: z.string().optional().describe("The taint's value."),
  effect: z
    .enum(["NoSchedule", "PreferNoSchedule", "NoExecute"])
    .describe("The effect on pods that don't tolerate the taint."),
});

const absolutePath = z.string().regex(/^\//);
const extraVolume = z.strictObject({
  component: z
    .enum(["kube-apiserver", "kube-controller-manager", "kube-scheduler"])
    .describe("The component whose static pod gets the volume."),
  name: z
    .string()
    .regex(/^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/)
    .describe("The volume's name. It replaces a default volume with the same name or mount path."),
  hostPath: absolutePath.describe("The path on the node."),
  mountPath: absolutePath.describe("The path in the container."),
  readOnly: z.boolean().optional().describe("Whether the component can only read it."),
  pathType: z
    .enum(["DirectoryOrCreate", "Directory", "FileOrCreate", "File", "Socket"])
    .optional()
    .describe("The type of the hostPath volume."),
});

/** A Kubernetes quantity, which YAML may give as a number. */
const quantity = z.unknown();
const resources = z.strictObject({
  cpu: quantity.optional().describe("The CPUs that the node may use, such as `2` or `500m`."),
  memory: quantity.optional().describe("The node's memory, such as `2Gi`."),
  disk: quantity
    .optional()
    .describe("The size of the node's disk, such as `10Gi`. It can't be changed later."),
});

const node = z.strictObject({
  role: z
    .enum(["control-plane", "worker"])
    .describe("Whether the node runs the control plane. At least one node must."),
  name: z
    .string()
    .regex(/^[a-z]([-a-z0-9]{0,10}[a-z0-9])?$/)
    .optional()
    .describe(
      "The node's name, of up to 12 characters. Defaults to `cp1`, `cp2`, `worker1` and so on.",
    ),
  labels: textMap
    .optional()
    .describe("The labels that the node registers with. Change them later with `kubectl label`."),
  taints: z
    .array(taint)
    .optional()
    .describe(
      "The taints that the node registers with. With `[]`, a control plane node runs ordinary pods too. Change them later with `kubectl taint`.",
    ),
  extraMounts: z
    .array(mount)
    .optional()
    .describe(
      "Files and directories of the host that the node mounts, for its hostPath volumes, components and shell. `flotilla up` [asks first](../guides/configuration.md#access-to-the-host). The node reboots when they change.",
    ),
  extraPortMappings: z
    .array(portMapping)
    .optional()
    .describe("Host ports that are forwarded to the node."),
  resources: resources
    .optional()
    .describe(
      "The node's size, which is enforced. It takes precedence over `--cpus`, `--memory` and `--disk-size`. Defaults to the size of the host.",
    ),
  kubeletFlags: flags
    .optional()
    .describe("Flags for this node's kubelet, which take precedence over `flags.kubelet`."),
});

const hollowNodePool = z.strictObject({
  name: text.describe("The pool's name. Its nodes are named `NAME-1`, `NAME-2` and so on."),
  count: z
    .int()
    .min(0)
    .describe(
      "The number of nodes. It is the only field that can be changed while the pool has nodes.",
    ),
  resources: z
    .strictObject({
      cpu: quantity.optional().describe("The node's CPUs. Defaults to `32`."),
      memory: quantity.optional().describe("The node's memory. Defaults to `256Gi`."),
      pods: z
        .int()
        .optional()
        .describe("The number of pods that fit on the node, up to 250. Defaults to 110."),
      gpus: z.int().min(0).optional().describe("The node's `nvidia.com/gpu`. Defaults to 0."),
    })
    .optional()
    .describe("The capacity that each node reports."),
  zones: z
    .array(text)
    .optional()
    .describe(
      "The zones that the nodes are spread over. Defaults to `zone-a`, `zone-b` and `zone-c`.",
    ),
  labels: textMap.optional().describe("The labels that the nodes register with."),
  taints: z
    .array(taint)
    .optional()
    .describe(
      "The taints that the nodes register with. Defaults to `flotilla.dev/hollow=true:NoSchedule`. With `[]`, they accept ordinary pods.",
    ),
  startLatency: text
    .optional()
    .describe("How long each container takes to start, such as `2s`. Defaults to 0."),
});

/** The options that a cluster file can set. */
const fileOptions = z.strictObject({
  name: text.optional().describe("The cluster's name. `--name` takes precedence."),
  runtime: z
    .enum(["docker", "process", "containerd"])
    .optional()
    .describe(
      "The container runtime for pods outside the control plane. It can't be changed later.",
    )
    .register(RULES, {
      flag: "--runtime <runtime>",
      help: "container runtime (default: docker if available, otherwise process)",
      immutable: true,
    }),
  failover: z
    .enum(["default", "fast"])
    .optional()
    .describe(
      "By default, failover takes as long as in a kubeadm cluster. `fast` turns on the [shortcuts](../guides/failover.md).",
    )
    .register(RULES, {
      flag: "--failover <speed>",
      help: "fast: shorter elections, leases and node timeouts than upstream's, and retries in kube-proxy",
      exported: true,
    }),
  upstream: text
    .optional()
    .describe(
      "Runs [upstream's components](../guides/upstream.md) instead of Flotilla's: a version such as `1.34.3`, or a directory of binaries, relative to the cluster file.",
    )
    .register(RULES, {
      flag: "--upstream <version|directory>",
      help: "run upstream's etcd, control plane and kube-proxy: the official images of a version such as 1.34.3, or a directory of binaries, which may include the kubelet and kubeadm",
      syntax: "release",
    }),
  grpcTransport: z
    .enum(["builtin", "grpc-js"])
    .optional()
    .describe(
      "The gRPC transport for etcd and for the components' calls to the API server. Defaults to `builtin`, and can't be changed later.",
    )
    .register(RULES, {
      flag: "--grpc-transport <name>",
      help: "gRPC transport for etcd and the API server (default: builtin, which is faster)",
      immutable: true,
      unsetValue: "builtin",
      exported: true,
    }),
  tracing: z
    .strictObject({
      endpoint: text
        .optional()
        .describe(
          "The address of a collector for OTLP over gRPC, as the nodes reach it. Defaults to `host.flotilla.internal:4317`, on the host.",
        ),
      samplingRatePerMillion: z
        .int()
        .min(0)
        .max(1_000_000)
        .optional()
        .describe("How many of a million traces are recorded. Defaults to all."),
    })
    .optional()
    .describe(
      "Turns on [tracing](../guides/monitoring.md#trace-a-deployment) in the control plane and the kubelets. `{}` uses the defaults.",
    )
    .register(RULES, {
      flag: "--tracing [endpoint]",
      help: "send OpenTelemetry traces to this OTLP collector (default: host.flotilla.internal:4317, on this host), or off",
      syntax: "tracing",
      resetByFile: true,
    }),
  registry: z
    .strictObject({
      port: port.optional().describe("The registry's port on 127.0.0.1. Defaults to 5001."),
    })
    .optional()
    .describe(
      "Runs an [image registry](../guides/images.md#the-clusters-registry) for the cluster. `registry: {}` uses the default port.",
    )
    .register(RULES, {
      flag: "--registry [port]",
      help: "run an image registry on this port of 127.0.0.1 (default: 5001), or off",
      syntax: "registry",
      resetByFile: true,
    }),
  cloud: z
    .strictObject({
      region: text
        .optional()
        .describe(
          "The region's name. Defaults to the first zone without its final letter, such as `eu-1`, or else to `region-1`.",
        ),
      zones: z
        .array(text)
        .min(1)
        .optional()
        .describe(
          "The zones that nodes are spread over. Defaults to `eu-1a`, `eu-1b` and `eu-1c`.",
        ),
      nodeGroups: z
        .array(
          z.strictObject({
            name: z
              .string()
              .regex(/^[a-z][a-z0-9]{0,5}$/)
              .describe("The group's name, of up to 6 characters."),
            min: z.int().min(0).optional().describe("The minimum number of nodes. Defaults to 0."),
            max: z.int().min(1).describe("The maximum number of nodes."),
            type: z
              .enum(["small", "medium", "large", "host"])
              .optional()
              .describe(
                "The instance type, which sets the node's capacity: 1 CPU and 1 GiB (`small`, the default), 2 and 4 (`medium`), 4 and 8 (`large`), or that of the host.",
              ),
          }),
        )
        .optional()
        .describe(
          "The node groups that the cluster autoscaler resizes. Defaults to one group, `pool`, of 0 to 5 small nodes.",
        ),
    })
    .optional()
    .describe("Creates the cluster with the simulated cloud provider (experimental).")
    .register(RULES, {
      flag: "--cloud [zones]",
      help: "experimental: run in a simulated cloud with these zones (default: eu-1a,eu-1b,eu-1c), which has load balancers, volumes and node groups",
      syntax: "zones",
    }),
  networking: z
    .strictObject({
      apiServerPort: port
        .optional()
        .describe(
          "The port of the Kubernetes API on 127.0.0.1. If it is in use, the next free port is chosen.",
        )
        .register(RULES, {
          flag: "--api-port <port>",
          help: "port of the API on 127.0.0.1 (default: 6443, or the next free one)",
        }),
      servicesPort: port
        .optional()
        .describe(
          "The port on 127.0.0.1 that proxies to all Services. Defaults to 7080. If it is in use, the next free port is chosen.",
        )
        .register(RULES, {
          flag: "--services-port <port>",
          help: "port on 127.0.0.1 that proxies to all Services and Ingresses (default: 7080, or the next free one)",
        }),
      disableDefaultCNI: z
        .boolean()
        .optional()
        .describe(
          "Leaves the nodes NotReady until you [install a pod network](../guides/blank-nodes.md#install-a-pod-network). Defaults to `false`.",
        )
        .register(RULES, { immutable: true, unsetValue: false }),
      kubeProxyMode: z
        .enum(["userspace", "nftables"])
        .optional()
        .describe(
          "The [proxy mode](../guides/services.md#proxy-modes). Defaults to `userspace`, or to `nftables` with `upstream`.",
        )
        .register(RULES, {
          flag: "--proxy-mode <mode>",
          help: "how kube-proxy forwards Service traffic: userspace (the default), or nftables, which fails as in production",
          syntax: "proxyMode",
        }),
      ipFamily: z
        .enum(["ipv4", "ipv6", "dual"])
        .optional()
        .describe("The IP families of pods and Services. Defaults to `ipv4`.")
        .register(RULES, { immutable: true, exported: true }),
      podSubnet: text
        .optional()
        .describe(
          "The pod CIDR. Defaults to 10.244.0.0/16 or the next CIDR that is free on the host, and to fd00:10:244::/56 for IPv6. With `dual`, separate one CIDR of each family with a comma.",
        )
        .register(RULES, { exported: true }),
      serviceSubnet: text
        .optional()
        .describe(
          "The Service CIDR, in the same format. Defaults to 10.96.0.0/12 or the next free CIDR, and to fd00:10:96::/112 for IPv6.",
        )
        .register(RULES, { exported: true }),
    })
    .optional()
    .describe("The cluster's ports and CIDRs."),
  controlPlane: z
    .strictObject({
      certSANs: z
        .array(z.string().regex(/^(\*\.)?[-\w.:]{1,253}$/))
        .optional()
        .describe("More DNS names and IP addresses for the API servers' certificates."),
      extraVolumes: z
        .array(extraVolume)
        .optional()
        .describe("More hostPath volumes for the static pods."),
    })
    .optional()
    .describe("Settings of kubeadm's ClusterConfiguration. They can't be changed later.")
    .register(RULES, { immutable: true, unsetValue: {}, exported: true }),
  featureGates: z
    .record(z.string(), z.boolean())
    .optional()
    .describe("Feature gates by name, for every component except etcd.")
    .register(RULES, {
      flag: "--feature-gates <gates>",
      help: "Name=true,Other=false for every component but etcd",
      syntax: "featureGates",
    }),
  flags: z
    .strictObject(
      Object.fromEntries(
        Object.entries(COMPONENTS).map(([name, { field, option }]) => [
          field,
          flags
            .optional()
            .describe(`Flags of ${name} by name, without dashes.`)
            .register(RULES, {
              flag: `--${option} <name=value>`,
              help: `set a flag of ${name}; can be repeated, and is saved with the cluster`,
              syntax: "componentFlags",
            }),
        ]),
      ),
    )
    .optional()
    .describe(
      "Command-line flags of the components. Flags for addresses, ports and data directories are rejected, because the cluster sets them.",
    )
    .register(RULES, { resetByFile: true, exported: true }),
  nodes: z
    .array(node)
    .min(1)
    .optional()
    .describe("The cluster's nodes. Defaults to three control plane nodes and three workers.")
    .register(RULES, { exported: true }),
  hollowNodePools: z
    .array(hollowNodePool)
    .max(50)
    .optional()
    .describe(
      "Pools of [hollow nodes](../guides/hollow-nodes.md), whose containers have no processes.",
    ),
});

/** The options that only commands can set, and a cluster file can't. */
const commandOptions = z.strictObject({
  workers: z.int().min(0).max(MAX_WORKERS).optional().register(RULES, {
    flag: "--workers <n>",
    help: "number of worker nodes (default: 3)",
  }),
  hollowNodes: z.int().min(0).max(MAX_HOLLOW_NODES).optional().register(RULES, {
    flag: "--hollow-nodes <n>",
    help: "number of hollow nodes, which have real kubelets but run no processes (default: 0)",
  }),
  controlPlanes: z.int().min(1).max(MAX_CONTROL_PLANES).optional().register(RULES, {
    flag: "--control-planes <n>",
    help: "number of control plane nodes, preferably odd (default: 3)",
    immutable: true,
  }),
  /** The resources of nodes that don't specify their own. The flags have minikube's names. */
  nodeResources: z
    .strictObject({
      cpu: text.optional().register(RULES, {
        flag: "--cpus <quantity>",
        help: "CPUs of each node, such as 2 or 500m, or no-limit (default: those of the host)",
        syntax: "limit",
      }),
      memory: text.optional().register(RULES, {
        flag: "--memory <quantity>",
        help: "memory of each node, such as 2Gi, or no-limit (default: that of the host)",
        syntax: "limit",
      }),
      disk: text.optional().register(RULES, {
        flag: "--disk-size <quantity>",
        help: "disk size of each node, such as 10Gi (default: the host's free space, up to 100Gi)",
        syntax: "limit",
      }),
    })
    .optional(),
  nodePorts: z.array(port).max(MAX_NODE_PORTS).optional().register(RULES, {
    flag: "--node-ports <range>",
    help: "publish these TCP NodePorts on 127.0.0.1, such as 30080 or 30080-30082, or off",
    syntax: "portRange",
  }),
  blank: z.boolean().optional().register(RULES, {
    flag: "--blank",
    help: "start the nodes without a cluster, to run kubeadm init and join on them",
    immutable: true,
    unsetValue: false,
  }),
  federation: z.boolean().optional().register(RULES, {
    flag: "--federation",
    help: "experimental: run no pods here, and distribute objects to other clusters (see `federation join`)",
    immutable: true,
    unsetValue: false,
  }),
  /**
   * Set if nodes and pods reach nothing outside the cluster, as in temporary clusters. The
   * exceptions have the syntax of `parseEgressRule`.
   */
  isolation: z
    .strictObject({ allowedEgress: z.array(z.string()) })
    .optional()
    .register(RULES, { immutable: true }),
});

export const CLUSTER_SCHEMA = commandOptions.extend(fileOptions.shape);

/** The schema of cluster files. docs/reference/cluster-file.md is generated from it. */
export const CLUSTER_FILE_SCHEMA = z.strictObject({
  kind: z.literal("Cluster").describe("The kind of this file."),
  apiVersion: z.literal("flotilla.dev/v1alpha1").describe("The version of the file format."),
  ...fileOptions.shape,
});

/**
 * Describes the cluster that a user wants. An absent field keeps its current value, or its default.
 */
export type ClusterDocument = z.output<typeof CLUSTER_SCHEMA>;
export type CloudDoc = NonNullable<ClusterDocument["cloud"]>;
export type NodeDoc = z.output<typeof node>;
export type TaintDoc = z.output<typeof taint>;
export type HollowPoolDoc = z.output<typeof hollowNodePool>;
