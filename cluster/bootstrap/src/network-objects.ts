// What the kubelet, kube-proxy and the overlay create in a host's network, and how `reset` removes
// it.
import {
  findDependentLinks,
  linkNames,
  listForwardingChanges,
  recordSysctls,
  restoreSysctls,
  type SysctlChange,
  type SysctlRecord,
} from "@flotilla/forwarding/host-sysctls.ts";
import { run } from "@flotilla/process/command.ts";

const LINKS = ["cni0", "flotilla.1", "services0"];
const TABLE =
  /^table \w+ (flotilla-(overlay|clients|policy|bridge-redirects|fault-\S+)|kube-proxy)$/;
const ALIAS_ROUTE = "local 240.0.0.0/4 dev lo";

const lines = async (script: string): Promise<string[]> =>
  (await run(["sh", "-c", script])).split("\n").filter(Boolean);

/**
 * Lists the objects that have the names that Flotilla uses, such as "link cni0" and "table ip
 * kube-proxy".
 */
export async function networkObjects(): Promise<string[]> {
  const tables = await lines("! command -v nft >/dev/null || nft list tables");
  const routes = await lines("! command -v ip >/dev/null || ip -4 route show table all");
  return [
    ...linkNames()
      .filter((name) => LINKS.includes(name))
      .map((name) => `link ${name}`),
    ...tables.filter((line) => TABLE.test(line)),
    ...(routes.some((line) => line.startsWith(ALIAS_ROUTE)) ? [`route ${ALIAS_ROUTE}`] : []),
  ];
}

/** Removes one of the objects. The kernel removes routes together with their interfaces. */
export async function removeNetworkObject(object: string): Promise<void> {
  const [kind = "", ...args] = object.split(" ");
  await run(
    kind === "table" ? ["nft", "delete", "table", ...args] : ["ip", kind, "delete", ...args],
  );
}

/**
 * Removes our rules, identified by the overlay's comment or by kube-proxy's priority and routing
 * table.
 */
export async function removeMarkedRules(): Promise<void> {
  await run(["sh", "-c", REMOVE_RULES]);
}

const REMOVE_RULES = `
if command -v iptables-save >/dev/null; then
  iptables-save 2>/dev/null | grep '^-A FORWARD .*--comment "\\?flotilla-pod-network"\\? ' | sed 's/^-A/-D/' | while read -r rule; do
    eval "iptables -w $rule"
  done
fi
ip rule list | grep '^9600:.* lookup 9600' | while read -r _; do ip rule delete priority 9600 lookup 9600; done`;

/**
 * What kube-proxy sets with its default configuration. The initial values are the kernel's
 * defaults. Whether it turns route_localnet on or off depends on its mode.
 */
const PROXY_SYSCTLS: SysctlChange[] = [
  { name: "bridge/bridge-nf-call-iptables", value: "1" },
  { name: "bridge/bridge-nf-call-ip6tables", value: "1" },
  { name: "ipv4/conf/all/route_localnet" },
  { name: "ipv6/ip_nonlocal_bind", value: "1" },
  { name: "netfilter/nf_conntrack_tcp_timeout_established", value: "86400", initial: "432000" },
  { name: "netfilter/nf_conntrack_tcp_timeout_close_wait", value: "3600", initial: "60" },
];

/** Reads all sysctls that a node's components may change. */
export const recordNodeSysctls = (): SysctlRecord =>
  recordSysctls([
    ...listForwardingChanges("ipv4"),
    ...listForwardingChanges("ipv6"),
    ...PROXY_SYSCTLS,
  ]);

/**
 * Restores the sysctls. Those for forwarding and bridges stay if containers, virtual machines or
 * clusters of `flotilla up` have come to depend on them.
 * @returns the interfaces for which IP forwarding was not disabled again
 */
export function restoreNodeSysctls(record: SysctlRecord): string[] {
  const dependents = findDependentLinks(record);
  const isShared = ({ name }: SysctlChange) => /forwarding|accept_redirects|^bridge/.test(name);
  restoreSysctls(record.changes.filter((change) => dependents.length === 0 || !isShared(change)));
  return enablesForwarding(record) ? dependents : [];
}

export const enablesForwarding = ({ changes }: SysctlRecord): boolean =>
  changes.some(({ name }) => name === "ipv4/conf/all/forwarding");
