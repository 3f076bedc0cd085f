import { choice, list, object } from "@flotilla/api/custom/schema-parts.ts";
import type { JsonSchema } from "@flotilla/api/custom/structural.ts";
import { COMPONENTS } from "./flags.ts";

const text = { type: "string", minLength: 1 };
const port = { type: "integer", minimum: 1, maximum: 65535 };

/** A component's flags by name. Values may have any type, since users write 4, true and "4" in YAML. */
const flags: JsonSchema = { type: "object", additionalProperties: {} };

// The kubelet gets the mounts in one flag of the form path=hostPath,path=hostPath, so neither path may contain a comma.
const mount = object({ hostPath: { type: "string", pattern: "^[^,]+$" }, containerPath: { type: "string", pattern: "^/[^,=]+$" } }, [
  "hostPath",
  "containerPath",
]);
const portMapping = object({ containerPort: port, hostPort: port, listenAddress: text, protocol: choice("TCP") }, [
  "containerPort",
  "hostPort",
]);
const taint = object({ key: text, value: { type: "string" }, effect: choice("NoSchedule", "PreferNoSchedule", "NoExecute") }, [
  "key",
  "effect",
]);

const node = object(
  {
    role: choice("control-plane", "worker"),
    name: { type: "string", pattern: "^[a-z]([-a-z0-9]{0,10}[a-z0-9])?$" },
    labels: { type: "object", additionalProperties: { type: "string" } },
    taints: list(taint),
    extraMounts: list(mount),
    extraPortMappings: list(portMapping),
    kubeletFlags: flags,
  },
  ["role"],
);

/** The schema of cluster files (kind Cluster of flotilla.dev/v1alpha1). docs/guides/configuration.md explains every field. */
export const CLUSTER_SCHEMA: JsonSchema = object(
  {
    kind: choice("Cluster"),
    apiVersion: choice("flotilla.dev/v1alpha1"),
    name: text,
    runtime: choice("docker", "process", "containerd"),
    failover: choice("default", "fast"),
    etcdProgram: text,
    grpcTransport: choice("builtin", "grpc-js"),
    cloud: object({
      region: text,
      zones: { ...list(text), minItems: 1 },
      nodeGroups: list(
        object(
          {
            name: { type: "string", pattern: "^[a-z][a-z0-9]{0,5}$" },
            min: { type: "integer", minimum: 0 },
            max: { type: "integer", minimum: 1 },
            type: choice("small", "medium", "large", "host"),
          },
          ["name", "max"],
        ),
      ),
    }),
    networking: object({
      apiServerPort: port,
      servicesPort: port,
      ipFamily: choice("ipv4", "ipv6", "dual"),
      podSubnet: text,
      serviceSubnet: text,
    }),
    featureGates: { type: "object", additionalProperties: { type: "boolean" } },
    flags: object(Object.fromEntries(Object.values(COMPONENTS).map(({ field }) => [field, flags]))),
    nodes: { ...list(node), minItems: 1 },
  },
  ["kind", "apiVersion"],
);
