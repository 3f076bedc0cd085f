import { createHash } from "node:crypto";
import { writeFileSync } from "node:fs";
import { getIpFamily, type IpFamily, joinHostPort } from "@flotilla/base";
import { run } from "../../exec.ts";
import { tool } from "../../tools.ts";
import type { Attachment, CniResult, PluginConf, PluginRunner } from "../types.ts";

interface PortMapping {
  hostPort: number;
  containerPort: number;
  protocol: string;
  hostIP?: string;
}

/**
 * The iptables chain for host ports. Each pod with host ports has its own chain below this one, so
 * its rules can be removed together.
 */
const HOST_PORTS = "FLOTILLA-HOSTPORTS";
const KNOWN = ["type", "cniVersion", "name", "capabilities", "runtimeConfig", "prevResult"];

export const portmapSupports = (conf: PluginConf): boolean =>
  Object.keys(conf).every((key) => KNOWN.includes(key));

/**
 * Forwards host ports to the pod, like the `portmap` plugin. A pod without host ports doesn't need
 * iptables.
 */
export const portmapPlugin: PluginRunner = async (command, conf, attachment) => {
  if (command === "DEL") {
    for (const nat of Object.values(TABLES)) await remove(nat, attachment);
    return undefined;
  }
  const result = (conf["prevResult"] as CniResult) ?? {};
  const mappings =
    (conf["runtimeConfig"] as { portMappings?: PortMapping[] } | undefined)?.portMappings ?? [];
  const bridge = result.interfaces?.find((i) => !i.sandbox)?.name;
  for (const { address } of result.ips ?? []) {
    const [pod = ""] = address.split("/");
    const rules = portRules(mappings, pod);
    if (rules.length > 0) {
      await forward(TABLES[getIpFamily(pod)], rules, { address, bridge, attachment });
    }
  }
  return result;
};

async function forward(
  nat: Nat,
  rules: readonly string[][],
  {
    address,
    bridge,
    attachment,
  }: { address: string; bridge: string | undefined; attachment: Attachment },
): Promise<void> {
  await prepare(nat, address, bridge);
  const chain = getChainName(attachment);
  await remove(nat, attachment); // a failed attempt may have left rules behind
  await nat("-N", chain);
  for (const rule of rules) await nat("-A", chain, ...rule);
  await nat("-A", HOST_PORTS, "-j", chain);
}

/**
 * Returns the iptables arguments of one DNAT rule per port mapping in the pod's IP family. `pod` is
 * the pod IP.
 */
export function portRules(mappings: readonly PortMapping[], pod: string): string[][] {
  return mappings
    .filter(({ hostIP }) => !hostIP || getIpFamily(hostIP) === getIpFamily(pod))
    .map(({ hostPort, containerPort, protocol, hostIP }) => [
      ...["-p", protocol],
      ...(hostIP && !ALL_ADDRESSES.includes(hostIP) ? ["-d", hostIP] : []),
      ...[
        "--dport",
        String(hostPort),
        "-j",
        "DNAT",
        "--to-destination",
        joinHostPort(pod, containerPort),
      ],
    ]);
}

const ALL_ADDRESSES = ["0.0.0.0", "::"];

/**
 * Sets up the rules shared by all pods with host ports. They send external and node-local traffic
 * to the per-pod chains, and masquerade traffic from the pod's subnet and from localhost, so that
 * replies are routed back.
 */
async function prepare(nat: Nat, address: string, bridge: string | undefined): Promise<void> {
  // The error is ignored, because the chain may already exist. If it couldn't be created for
  // another reason, the next commands fail.
  await nat("-N", HOST_PORTS).catch(() => {});
  const local = ["-m", "addrtype", "--dst-type", "LOCAL", "-j", HOST_PORTS];
  const masquerade = ["-m", "conntrack", "--ctstate", "DNAT", "-d", address, "-j", "MASQUERADE"];
  await ensure(nat, "PREROUTING", local);
  await ensure(nat, "OUTPUT", local);
  await ensure(nat, "POSTROUTING", ["-s", address, ...masquerade]);
  // The kernel never sends packets from ::1 to another interface.
  if (getIpFamily(address) === "IPv6") return;
  await ensure(nat, "POSTROUTING", ["-s", "127.0.0.0/8", ...masquerade]);
  try {
    // Without this setting the kernel drops packets from 127.0.0.1 that go to another interface.
    if (bridge) writeFileSync(`/proc/sys/net/ipv4/conf/${bridge}/route_localnet`, "1");
  } catch {
    // In a container this file is read-only. The ports are still reachable on the node's other
    // addresses.
  }
}

async function ensure(nat: Nat, chain: string, rule: string[]): Promise<void> {
  await nat("-C", chain, ...rule).catch(() => nat("-A", chain, ...rule));
}

async function remove(nat: Nat, attachment: Attachment): Promise<void> {
  const chain = getChainName(attachment);
  // The first command fails if the pod had no host ports. The others are skipped then.
  const hasChain = await nat("-F", chain).then(
    () => true,
    () => false,
  );
  if (!hasChain) return;
  // The error is ignored, because an ADD that failed halfway has left no jump to the chain. If the
  // jump couldn't be deleted for another reason, the next command fails.
  await nat("-D", HOST_PORTS, "-j", chain).catch(() => {});
  await nat("-X", chain);
}

const getChainName = ({ containerId }: Attachment): string =>
  `FLOTILLA-${createHash("sha1").update(containerId).digest("hex").slice(0, 16)}`;

/** Runs iptables or ip6tables on the `nat` table. */
type Nat = (...args: string[]) => Promise<void>;

const createNatRunner =
  (binary: "iptables" | "ip6tables"): Nat =>
  async (...args) => {
    const output = await run([tool(binary), "-w", "-t", "nat", ...args]);
    if (output.code !== 0) {
      throw new Error(`${binary} ${args.join(" ")}: ${output.stderr.toString().trim()}`);
    }
  };
const TABLES: Record<IpFamily, Nat> = {
  IPv4: createNatRunner("iptables"),
  IPv6: createNatRunner("ip6tables"),
};
