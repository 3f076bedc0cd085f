import { choice, described, list, object } from "@flotilla/api/custom/schema-parts.ts";
import type { JsonSchema } from "@flotilla/api/custom/structural.ts";
import { COMPONENTS } from "./flags.ts";

const text = { type: "string", minLength: 1 };
const port = { type: "integer", minimum: 1, maximum: 65535 };

/** A component's flags by name. Values may have any type, since users write 4, true and "4" in YAML. */
const flags: JsonSchema = { type: "object", additionalProperties: {} };

// The kubelet gets the mounts in one flag of the form path=hostPath,path=hostPath, so neither path may contain a comma.
const mount = object(
  {
    hostPath: described("A file or directory on the host. A relative path starts at the directory of the cluster file.", {
      type: "string",
      pattern: "^[^,]+$",
    }),
    containerPath: described("The absolute path under which the node sees it.", { type: "string", pattern: "^/[^,=]+$" }),
    readOnly: described("Whether pods can only read it, whatever their volume mounts say.", { type: "boolean" }),
  },
  ["hostPath", "containerPath"],
);
const portMapping = object(
  {
    containerPort: described("The port on the node.", port),
    hostPort: described("The port on the host. It must be unique in the cluster for its protocol.", port),
    listenAddress: described("The host address to listen on. Defaults to 127.0.0.1.", text),
    protocol: described("The protocol to forward. Defaults to TCP.", choice("TCP", "UDP")),
  },
  ["containerPort", "hostPort"],
);
const taint = object(
  {
    key: described("The taint's key.", text),
    value: described("The taint's value.", { type: "string" }),
    effect: described("The effect on pods that don't tolerate the taint.", choice("NoSchedule", "PreferNoSchedule", "NoExecute")),
  },
  ["key", "effect"],
);

/** A Kubernetes quantity, which YAML may give as a number. */
const quantity: JsonSchema = { "x-kubernetes-preserve-unknown-fields": true };
const resources = object({
  cpu: described("The CPUs that the node may use, such as `2` or `500m`.", quantity),
  memory: described("The node's memory, such as `2Gi`.", quantity),
  disk: described("The size of the node's disk, such as `10Gi`. It can't be changed later.", quantity),
});

const node = object(
  {
    role: described("Whether the node runs the control plane. At least one node must.", choice("control-plane", "worker")),
    name: described("The node's name, of up to 12 characters. Defaults to `cp1`, `cp2`, `worker1` and so on.", {
      type: "string",
      pattern: "^[a-z]([-a-z0-9]{0,10}[a-z0-9])?$",
    }),
    labels: described("The labels that the node registers with. Change them later with `kubectl label`.", {
      type: "object",
      additionalProperties: { type: "string" },
    }),
    taints: described(
      "The taints that the node registers with. With `[]`, a control plane node runs ordinary pods too. Change them later with `kubectl taint`.",
      list(taint),
    ),
    extraMounts: described(
      "Host paths for the hostPath volumes of the node's pods. On a control plane node, the API server, scheduler and controller manager see them too.",
      list(mount),
    ),
    extraPortMappings: described("Host ports that are forwarded to the node.", list(portMapping)),
    resources: described(
      "The node's size, which is enforced. It takes precedence over `--cpus`, `--memory` and `--disk-size`. Defaults to the size of the host.",
      resources,
    ),
    kubeletFlags: described("Flags for this node's kubelet, which take precedence over `flags.kubelet`.", flags),
  },
  ["role"],
);

const hollowNodePool = object(
  {
    name: described("The pool's name. Its nodes are named `NAME-1`, `NAME-2` and so on.", text),
    count: described("The number of nodes. It is the only field that can be changed while the pool has nodes.", {
      type: "integer",
      minimum: 0,
    }),
    resources: described(
      "The capacity that each node reports.",
      object({
        cpu: described("The node's CPUs. Defaults to `32`.", quantity),
        memory: described("The node's memory. Defaults to `256Gi`.", quantity),
        pods: described("The number of pods that fit on the node, up to 250. Defaults to 110.", { type: "integer" }),
        gpus: described("The node's `nvidia.com/gpu`. Defaults to 0.", { type: "integer", minimum: 0 }),
      }),
    ),
    zones: described("The zones that the nodes are spread over. Defaults to `zone-a`, `zone-b` and `zone-c`.", list(text)),
    labels: described("The labels that the nodes register with.", { type: "object", additionalProperties: { type: "string" } }),
    taints: described(
      "The taints that the nodes register with. Defaults to `flotilla.dev/hollow=true:NoSchedule`. With `[]`, they accept ordinary pods.",
      list(taint),
    ),
    startLatency: described("How long each container takes to start, such as `2s`. Defaults to 0.", text),
  },
  ["name", "count"],
);

/** The schema of cluster files (kind Cluster of flotilla.dev/v1alpha1). docs/reference/cluster-file.md is generated from it. */
export const CLUSTER_SCHEMA: JsonSchema = object(
  {
    kind: described("The kind of this file.", choice("Cluster")),
    apiVersion: described("The version of the file format.", choice("flotilla.dev/v1alpha1")),
    name: described("The cluster's name. `--name` takes precedence.", text),
    runtime: described(
      "The container runtime for pods outside the control plane. It can't be changed later.",
      choice("docker", "process", "containerd"),
    ),
    failover: described(
      "By default, failover takes as long as in a kubeadm cluster. `fast` turns on the [shortcuts](../guides/failover.md).",
      choice("default", "fast"),
    ),
    etcdBinary: described("The path of an upstream etcd binary to run instead of Flotilla's etcd, relative to the cluster file.", text),
    grpcTransport: described(
      "The gRPC transport for etcd and for the components' calls to the API server. Defaults to `builtin`, and can't be changed later.",
      choice("builtin", "grpc-js"),
    ),
    tracing: described(
      "Turns on [tracing](../guides/tracing.md) in the control plane and the kubelets. `{}` uses the defaults.",
      object({
        endpoint: described(
          "The address of a collector for OTLP over gRPC, as the nodes reach it. Defaults to `host.flotilla.internal:4317`, on the host.",
          text,
        ),
        samplingRatePerMillion: described("How many of a million traces are recorded. Defaults to all.", {
          type: "integer",
          minimum: 0,
          maximum: 1_000_000,
        }),
      }),
    ),
    registry: described(
      "Runs an [image registry](../guides/images.md#the-clusters-registry) for the cluster. `registry: {}` uses the default port.",
      object({ port: described("The registry's port on 127.0.0.1. Defaults to 5001.", port) }),
    ),
    cloud: described(
      "Creates the cluster with the simulated cloud provider (experimental).",
      object({
        region: described(
          "The region's name. Defaults to the first zone without its final letter, such as `eu-1`, or else to `region-1`.",
          text,
        ),
        zones: described("The zones that nodes are spread over. Defaults to `eu-1a`, `eu-1b` and `eu-1c`.", { ...list(text), minItems: 1 }),
        nodeGroups: described(
          "The node groups that the cluster autoscaler resizes. Defaults to one group, `pool`, of 0 to 5 small nodes.",
          list(
            object(
              {
                name: described("The group's name, of up to 6 characters.", { type: "string", pattern: "^[a-z][a-z0-9]{0,5}$" }),
                min: described("The minimum number of nodes. Defaults to 0.", { type: "integer", minimum: 0 }),
                max: described("The maximum number of nodes.", { type: "integer", minimum: 1 }),
                type: described(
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
    networking: described(
      "The cluster's ports and CIDRs.",
      object({
        apiServerPort: described("The port of the Kubernetes API on 127.0.0.1. If it is in use, the next free port is chosen.", port),
        servicesPort: described(
          "The port on 127.0.0.1 that proxies to all Services. Defaults to 7080. If it is in use, the next free port is chosen.",
          port,
        ),
        ipFamily: described("The IP families of pods and Services. Defaults to `ipv4`.", choice("ipv4", "ipv6", "dual")),
        podSubnet: described(
          "The pod CIDR. Defaults to 10.244.0.0/16 or the next CIDR that is free on the host, and to fd00:10:244::/56 for IPv6. With `dual`, separate one CIDR of each family with a comma.",
          text,
        ),
        serviceSubnet: described(
          "The Service CIDR, in the same format. Defaults to 10.96.0.0/12 or the next free CIDR, and to fd00:10:96::/112 for IPv6.",
          text,
        ),
      }),
    ),
    featureGates: described("Feature gates by name, for every component except etcd.", {
      type: "object",
      additionalProperties: { type: "boolean" },
    }),
    flags: described(
      "Command-line flags of the components. Flags for addresses, ports and data directories are rejected, because the cluster sets them.",
      object(
        Object.fromEntries(
          Object.entries(COMPONENTS).map(([name, { field }]) => [field, described(`Flags of ${name} by name, without dashes.`, flags)]),
        ),
      ),
    ),
    nodes: described("The cluster's nodes. Defaults to three control plane nodes and three workers.", { ...list(node), minItems: 1 }),
    hollowNodePools: described("Pools of [hollow nodes](../guides/hollow-nodes.md), whose containers have no processes.", {
      ...list(hollowNodePool),
      maxItems: 50,
    }),
  },
  ["kind", "apiVersion"],
);
