import {
  ageColumn,
  column,
  defineResource,
  nameColumn,
  statusSubresource,
  wideColumn,
} from "../../../define.ts";
import { cidrWarnings } from "../../../validation/ip-warnings.ts";
import { NONE } from "../../cells.ts";
import { type Node, Nodes } from "../types.ts";
import {
  syncPodCidrs,
  validateNode,
  validateNodeStatus,
  validateNodeUpdate,
} from "./validation.ts";

const ROLE_PREFIX = "node-role.kubernetes.io/";
const UNKNOWN = "<unknown>";

export const nodes = defineResource(Nodes, {
  shortNames: ["no"],
  subresources: [
    {
      name: "proxy",
      kind: "NodeProxyOptions",
      verbs: ["create", "delete", "get", "patch", "update"],
      style: "connect",
    },
    statusSubresource("Node", { validateUpdate: validateNodeStatus }),
  ],
  table: [
    nameColumn(),
    column("Status", status),
    column("Roles", roles),
    ageColumn(),
    column("Version", (node) => node.status?.nodeInfo?.kubeletVersion ?? ""),
    wideColumn("Internal-IP", (node) => address(node, "InternalIP")),
    wideColumn("External-IP", (node) => address(node, "ExternalIP")),
    wideColumn("OS-Image", (node) => node.status?.nodeInfo?.osImage || UNKNOWN),
    wideColumn("Kernel-Version", kernel),
    wideColumn(
      "Container-Runtime",
      (node) => node.status?.nodeInfo?.containerRuntimeVersion || UNKNOWN,
    ),
  ],
  defaults(node) {
    const { status } = node;
    if (status?.capacity) status.allocatable ??= { ...status.capacity };
    syncPodCidrs(node);
  },
  strategy: {
    // Dynamic kubelet configuration is no longer supported.
    prepareForCreate: (node) => void delete node.spec?.configSource,
    prepareForUpdate(node, old) {
      if (!old.spec?.configSource) delete node.spec?.configSource;
    },
    keepsStatusOnCreate: true,
    validate: validateNode,
    validateUpdate: validateNodeUpdate,
    warnings: ({ spec = {} }) => [
      ...(spec.externalID
        ? ["spec.externalID: this field is deprecated, and is unused by Kubernetes"]
        : []),
      ...(spec.podCIDRs ?? []).flatMap((cidr, index) =>
        cidrWarnings(cidr, `spec.podCIDRs[${index}]`),
      ),
    ],
  },
  selectableFields: { "spec.unschedulable": (node) => String(node.spec?.unschedulable ?? false) },
});

function status(node: Node): string {
  const ready = node.status?.conditions?.findLast(({ type }) => type === "Ready");
  const words = [ready === undefined ? "Unknown" : ready.status === "True" ? "Ready" : "NotReady"];
  if (node.spec?.unschedulable) words.push("SchedulingDisabled");
  return words.join(",");
}

function roles(node: Node): string {
  const found = new Set<string>();
  for (const [key, value] of Object.entries(node.metadata.labels ?? {})) {
    if (key.startsWith(ROLE_PREFIX) && key.length > ROLE_PREFIX.length) {
      found.add(key.slice(ROLE_PREFIX.length));
    } else if (key === "kubernetes.io/role" && value !== "") {
      found.add(value);
    }
  }
  return found.size > 0 ? [...found].sort().join(",") : NONE;
}

/** Shows the kernel and the architecture, such as "6.1.0 (amd64)". */
function kernel({ status }: Node): string {
  const { kernelVersion, architecture } = status?.nodeInfo ?? {};
  return `${kernelVersion || UNKNOWN}${architecture ? ` (${architecture})` : ""}`;
}

function address(node: Node, type: string): string {
  return node.status?.addresses?.find((each) => each.type === type)?.address ?? NONE;
}
