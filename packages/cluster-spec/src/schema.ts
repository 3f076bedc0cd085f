import { choice, list, object, withDescription } from "@flotilla/api/custom/schema-parts.ts";
import type { JsonSchema } from "@flotilla/api/custom/structural.ts";
import { COMPONENTS } from "./flags.ts";

const text = { type: "string", minLength: 1 };
const port = { type: "integer", minimum: 1, maximum: 65535 };

/**
 * A component's flags by name. Values may have any type, since users write 4, true and "4" in YAML.
 */
const flags: JsonSchema = { type: "object", additionalProperties: {} };

// The kubelet gets the mounts in one flag of the form path=hostPath,path=hostPath, so neither path
// may contain a comma.
const mount = object(
  {
    hostPath: withDescription(
      "A file or directory on the host. A relative path starts at the directory of the cluster file.",
      {
        type: "string",
        pattern: "^[^,]+$",
      },
    ),
    containerPath: withDescription("The absolute path under which the node sees it.", {
      type: "string",
      pattern: "^/[^,=]+$",
    }),
    readOnly: withDescription("Whether pods can only read it, whatever their volume mounts say.", {
      type: "boolean",
    }),
  },
  ["hostPath", "containerPath"],
);
const portMapping = object(
  {
    containerPort: withDescription("The port on the node.", port),
    hostPort: withDescription(
      "The port on the host. It must be unique in the cluster for its protocol.",
      port,
    ),
    listenAddress: withDescription("The host address to listen on. Defaults to 127.0.0.1.", text),
    protocol: withDescription("The protocol to forward. Defaults to TCP.", choice("TCP", "UDP")),
  },
  ["containerPort", "hostPort"],
);
const taint = object(
  {
    key: withDescription("The taint's key.", text),
    value: withDescription("The taint's value.", { type: "string" }),
    effect: withDescription(
      "The effect on pods that don't tolerate the taint.",
      choice("NoSchedule", "PreferNoSchedule", "NoExecute"),
    ),
  },
  ["key", "effect"],
);

/** A Kubernetes quantity, which YAML may give as a number. */
const quantity: JsonSchema = { "x-kubernetes-preserve-unknown-fields": true };
const resources = object({
  cpu: withDescription("The CPUs that the node may use, such as `2` or `500m`.", quantity),
  memory: withDescription("The node's memory, such as `2Gi`.", quantity),
  disk: withDescription(
    "The size of the node's disk, such as `10Gi`. It can't be changed later.",
    quantity,
  ),
});

const node = object(
  {
    role: withDescription(
      "Whether the node runs the control plane. At least one node must.",
      choice("control-plane", "worker"),
    ),
    name: withDescription(
      "The node's name, of up to 12 characters. Defaults to `cp1`, `cp2`, `worker1` and so on.",
      {
        type: "string",
        pattern: "^[a-z]([-a-z0-9]{0,10}[a-z0-9])?$",
      },
    ),
    labels: withDescription(
      "The labels that the node registers with. Change them later with `kubectl label`.",
      {
        type: "object",
        additionalProperties: { type: "string" },
      },
    ),
    taints: withDescription(
      "The taints that the node registers with. With `[]`, a control plane node runs ordinary pods too. Change them later with `kubectl taint`.",
      list(taint),
    ),
    extraMounts: withDescription(
      "Host paths for the hostPath volumes of the node's pods. On a control plane node, the API server, scheduler and controller manager see them too.",
      list(mount),
    ),
    extraPortMappings: withDescription(
      "Host ports that are forwarded to the node.",
      list(portMapping),
    ),
    resources: withDescription(
      "The node's size, which is enforced. It takes precedence over `--cpus`, `--memory` and `--disk-size`. Defaults to the size of the host.",
      resources,
    ),
    kubeletFlags: withDescription(
      "Flags for this node's kubelet, which take precedence over `flags.kubelet`.",
      flags,
    ),
  },
  ["role"],
);

const hollowNodePool = object(
  {
    name: withDescription(
      "The pool's name. Its nodes are named `NAME-1`, `NAME-2` and so on.",
      text,
    ),
    count: withDescription(
      "The number of nodes. It is the only field that can be changed while the pool has nodes.",
      {
        type: "integer",
        minimum: 0,
      },
    ),
    resources: withDescription(
      "The capacity that each node reports.",
      object({
        cpu: withDescription("The node's CPUs. Defaults to `32`.", quantity),
        memory: withDescription("The node's memory. Defaults to `256Gi`.", quantity),
        pods: withDescription(
          "The number of pods that fit on the node, up to 250. Defaults to 110.",
          { type: "integer" },
        ),
        gpus: withDescription("The node's `nvidia.com/gpu`. Defaults to 0.", {
          type: "integer",
          minimum: 0,
        }),
      }),
    ),
    zones: withDescription(
      "The zones that the nodes are spread over. Defaults to `zone-a`, `zone-b` and `zone-c`.",
      list(text),
    ),
    labels: withDescription("The labels that the nodes register with.", {
      type: "object",
      additionalProperties: { type: "string" },
    }),
    taints: withDescription(
      "The taints that the nodes register with. Defaults to `flotilla.dev/hollow=true:NoSchedule`. With `[]`, they accept ordinary pods.",
      list(taint),
    ),
    startLatency: withDescription(
      "How long each container takes to start, such as `2s`. Defaults to 0.",
      text,
    ),
  },
  ["name", "count"],
);

/**
 * The schema of cluster files (kind Cluster of flotilla.dev/v1alpha1).
 * docs/reference/cluster-file.md is generated from it.
 */
export const CLUSTER_SCHEMA: JsonSchema = object(
  {
    kind: withDescription("The kind of this file.", choice("Cluster")),
    apiVersion: withDescription("The version of the file format.", choice("flotilla.dev/v1alpha1")),
    name: withDescription("The cluster's name. `--name` takes precedence.", text),
    runtime: withDescription(
      "The container runtime for pods outside the control plane. It can't be changed later.",
      choice("docker", "process", "containerd"),
    ),
    failover: withDescription(
      "By default, failover takes as long as in a kubeadm cluster. `fast` turns on the [shortcuts](../guides/failover.md).",
      choice("default", "fast"),
    ),
    etcdBinary: withDescription(
      "The path of an upstream etcd binary to run instead of Flotilla's etcd, relative to the cluster file.",
      text,
    ),
    grpcTransport: withDescription(
      "The gRPC transport for etcd and for the components' calls to the API server. Defaults to `builtin`, and can't be changed later.",
      choice("builtin", "grpc-js"),
    ),
    tracing: withDescription(
      "Turns on [tracing](../guides/tracing.md) in the control plane and the kubelets. `{}` uses the defaults.",
      object({
        endpoint: withDescription(
          "The address of a collector for OTLP over gRPC, as the nodes reach it. Defaults to `host.flotilla.internal:4317`, on the host.",
          text,
        ),
        samplingRatePerMillion: withDescription(
          "How many of a million traces are recorded. Defaults to all.",
          {
            type: "integer",
            minimum: 0,
            maximum: 1_000_000,
          },
        ),
      }),
    ),
    registry: withDescription(
      "Runs an [image registry](../guides/images.md#the-clusters-registry) for the cluster. `registry: {}` uses the default port.",
      object({
        port: withDescription("The registry's port on 127.0.0.1. Defaults to 5001.", port),
      }),
    ),
    cloud: withDescription(
      "Creates the cluster with the simulated cloud provider (experimental).",
      object({
        region: withDescription(
          "The region's name. Defaults to the first zone without its final letter, such as `eu-1`, or else to `region-1`.",
          text,
        ),
        zones: withDescription(
          "The zones that nodes are spread over. Defaults to `eu-1a`, `eu-1b` and `eu-1c`.",
          {
            ...list(text),
            minItems: 1,
          },
        ),
        nodeGroups: withDescription(
          "The node groups that the cluster autoscaler resizes. Defaults to one group, `pool`, of 0 to 5 small nodes.",
          list(
            object(
              {
                name: withDescription("The group's name, of up to 6 characters.", {
                  type: "string",
                  pattern: "^[a-z][a-z0-9]{0,5}$",
                }),
                min: withDescription("The minimum number of nodes. Defaults to 0.", {
                  type: "integer",
                  minimum: 0,
                }),
                max: withDescription("The maximum number of nodes.", {
                  type: "integer",
                  minimum: 1,
                }),
                type: withDescription(
                  "The instance type, which sets the node's capacity: 1 CPU and 1 GiB (`small`, the default), 2 and 4 (`medium`), 4 and 8 (`large`), or that of the host.",
                  choice("small", "medium", "large", "host"),
                ),
              },
              ["name", "max"],
            ),
          ),
        ),
      }),
    ),
    networking: withDescription(
      "The cluster's ports and CIDRs.",
      object({
        apiServerPort: withDescription(
          "The port of the Kubernetes API on 127.0.0.1. If it is in use, the next free port is chosen.",
          port,
        ),
        servicesPort: withDescription(
          "The port on 127.0.0.1 that proxies to all Services. Defaults to 7080. If it is in use, the next free port is chosen.",
          port,
        ),
        ipFamily: withDescription(
          "The IP families of pods and Services. Defaults to `ipv4`.",
          choice("ipv4", "ipv6", "dual"),
        ),
        podSubnet: withDescription(
          "The pod CIDR. Defaults to 10.244.0.0/16 or the next CIDR that is free on the host, and to fd00:10:244::/56 for IPv6. With `dual`, separate one CIDR of each family with a comma.",
          text,
        ),
        serviceSubnet: withDescription(
          "The Service CIDR, in the same format. Defaults to 10.96.0.0/12 or the next free CIDR, and to fd00:10:96::/112 for IPv6.",
          text,
        ),
      }),
    ),
    featureGates: withDescription("Feature gates by name, for every component except etcd.", {
      type: "object",
      additionalProperties: { type: "boolean" },
    }),
    flags: withDescription(
      "Command-line flags of the components. Flags for addresses, ports and data directories are rejected, because the cluster sets them.",
      object(
        Object.fromEntries(
          Object.entries(COMPONENTS).map(([name, { field }]) => [
            field,
            withDescription(`Flags of ${name} by name, without dashes.`, flags),
          ]),
        ),
      ),
    ),
    nodes: withDescription(
      "The cluster's nodes. Defaults to three control plane nodes and three workers.",
      { ...list(node), minItems: 1 },
    ),
    hollowNodePools: withDescription(
      "Pools of [hollow nodes](../guides/hollow-nodes.md), whose containers have no processes.",
      {
        ...list(hollowNodePool),
        maxItems: 50,
      },
    ),
  },
  ["kind", "apiVersion"],
);
