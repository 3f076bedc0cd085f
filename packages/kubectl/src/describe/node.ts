import {
  addResourceLists,
  type Lease,
  type Node,
  type Pod,
  podLimits,
  podRequests,
  quantityMilliValue,
  quantityValue,
  type ResourceList,
  type Stored,
} from "@flotilla/api";
import { describer, type Reader } from "./describer.ts";
import { type Description, longTime, orNone } from "./description.ts";

const ROLE = "node-role.kubernetes.io/";

export const node = describer<Stored<Node>>({
  kind: "Node",
  async describe({ metadata, spec, status }, out, read) {
    out.line(0, "Name:", metadata.name);
    const labels = Object.entries(metadata.labels ?? {});
    const roles = labels
      .filter(([key]) => key.startsWith(ROLE) || key === "kubernetes.io/role")
      .map(([key, value]) => (key.startsWith(ROLE) ? key.slice(ROLE.length) : value));
    out.line(0, "Roles:", orNone([...new Set(roles.filter(Boolean))].sort().join(",")));
    out.labels("Labels", metadata.labels);
    out.annotations("Annotations", metadata.annotations);
    out.line(0, "CreationTimestamp:", longTime(metadata.creationTimestamp));

    const taints = (spec?.taints ?? []).toSorted((a, b) =>
      `${a.effect},${a.key}` < `${b.effect},${b.key}` ? -1 : 1,
    );
    out.values(
      "Taints",
      taints.map(
        ({ key, value, effect }) =>
          `${key}${value ? `=${value}` : ""}${effect ? `:${effect}` : ""}`,
      ),
    );
    out.line(0, "Unschedulable:", spec?.unschedulable ?? false);

    await lease(out, read, metadata.name);
    conditions(out, status?.conditions ?? []);
    out.line(0, "Addresses:");
    for (const { type, address } of status?.addresses ?? []) out.line(1, `${type}:`, address);
    for (const [title, list] of [
      ["Capacity", status?.capacity],
      ["Allocatable", status?.allocatable],
    ] as const) {
      if (!list || Object.keys(list).length === 0) continue;
      out.line(0, `${title}:`);
      for (const name of Object.keys(list).sort()) out.line(1, `${name}:`, list[name]);
    }

    out.line(0, "System Info:");
    for (const [title, value] of systemInfo(status?.nodeInfo)) out.line(1, `${title}:`, value);
    out.maybe(0, "PodCIDR:", spec?.podCIDR);
    out.maybe(0, "PodCIDRs:", spec?.podCIDRs?.join(","));
    out.maybe(0, "ProviderID:", spec?.providerID);

    const fieldSelector = `spec.nodeName=${metadata.name},status.phase!=Succeeded,status.phase!=Failed`;
    const pods = await read.list<Pod>("/api/v1/pods", { fieldSelector });
    usage(out, pods, status?.allocatable ?? status?.capacity ?? {});
  },
});

// biome-ignore lint/suspicious/noExplicitAny: JSON whose shape is known only at run time
const systemInfo = (info: any): [string, string][] => [
  ["Machine ID", info?.machineID],
  ["System UUID", info?.systemUUID],
  ["Boot ID", info?.bootID],
  ["Kernel Version", info?.kernelVersion],
  ["OS Image", info?.osImage],
  ["Operating System", info?.operatingSystem],
  ["Architecture", info?.architecture],
  ["Container Runtime Version", info?.containerRuntimeVersion],
  ["Kubelet Version", info?.kubeletVersion],
];

async function lease(out: Description, read: Reader, name: string): Promise<void> {
  const found = await read.get<Lease>(
    `/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/${name}`,
  );
  if (!found) {
    return out.line(
      0,
      "Lease:",
      `Failed to get lease: leases.coordination.k8s.io ${JSON.stringify(name)} not found`,
    );
  }
  const { holderIdentity = "<unset>", acquireTime, renewTime } = found.spec ?? {};
  out.line(0, "Lease:");
  out.line(1, "HolderIdentity:", holderIdentity);
  out.line(1, "AcquireTime:", acquireTime ? longTime(acquireTime) : "<unset>");
  out.line(1, "RenewTime:", renewTime ? longTime(renewTime) : "<unset>");
}

function conditions(
  out: Description,
  all: NonNullable<NonNullable<Node["status"]>["conditions"]>,
): void {
  if (all.length === 0) return;
  out.line(0, "Conditions:");
  out.line(1, "Type", "Status", "LastHeartbeatTime", "LastTransitionTime", "Reason", "Message");
  out.line(1, "----", "------", "-----------------", "------------------", "------", "-------");
  for (const each of all) {
    out.line(
      1,
      ...[`${each.type} `, `${each.status} `, `${longTime(each.lastHeartbeatTime)} `],
      ...[`${longTime(each.lastTransitionTime)} `, `${each.reason ?? ""} `, each.message],
    );
  }
}

function usage(out: Description, pods: readonly Pod[], allocatable: ResourceList): void {
  const utilization = (name: string, quantity: string | undefined): string => {
    const parseAmount = name === "cpu" ? quantityMilliValue : quantityValue;
    const all = parseAmount(allocatable[name]);
    return `${quantity ?? "0"} (${all === 0 ? 0 : Math.trunc((parseAmount(quantity) / all) * 100)}%)`;
  };

  out.line(0, "Non-terminated Pods:", `(${pods.length} in total)`);
  out.line(
    1,
    "Namespace",
    "Name",
    "",
    "CPU Requests",
    "CPU Limits",
    "Memory Requests",
    "Memory Limits",
    "Age",
  );
  out.line(
    1,
    "---------",
    "----",
    "",
    "------------",
    "----------",
    "---------------",
    "-------------",
    "---",
  );

  let requests: ResourceList = {};
  let limits: ResourceList = {};
  for (const { metadata, spec } of pods) {
    const request = podRequests(spec);
    const limit = podLimits(spec);
    requests = addResourceLists(requests, request);
    limits = addResourceLists(limits, limit);

    const cells = ["cpu", "memory"].flatMap((name) => [
      utilization(name, request[name]),
      utilization(name, limit[name]),
    ]);
    out.line(
      1,
      metadata.namespace,
      metadata.name,
      "",
      ...cells,
      out.since(metadata.creationTimestamp),
    );
  }

  out.line(0, "Allocated resources:");
  out.line(1, "(Total limits may be over 100 percent, i.e., overcommitted.)");
  out.line(1, "Resource", "Requests", "Limits");
  out.line(1, "--------", "--------", "------");

  const names = Object.keys(allocatable).sort();
  const hugePages = names.filter((name) => name.startsWith("hugepages-"));
  for (const name of ["cpu", "memory", "ephemeral-storage", ...hugePages]) {
    out.line(1, name, utilization(name, requests[name]), utilization(name, limits[name]));
  }
  const others = names.filter(
    (name) => !["cpu", "memory", "ephemeral-storage", "pods", ...hugePages].includes(name),
  );
  for (const name of others) out.line(1, name, requests[name] ?? "0", limits[name] ?? "0");
}
