import { createHash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { getIpFamily, hasLength, type IpFamily } from "@flotilla/base";
import { type RunOptions, run } from "../../exec.ts";
import { tool } from "../../tools.ts";
import type { Attachment, CniResult, PluginConf, PluginRunner } from "../types.ts";
import { type Lease, release, reserve } from "./host-local.ts";

/**
 * Names of the bridges that this process has set up. Only the first pod on a bridge has to set it
 * up.
 */
const ready = new Set<string>();

const KNOWN = [
  "type",
  "cniVersion",
  "name",
  "bridge",
  "isGateway",
  "isDefaultGateway",
  "ipMasq",
  "hairpinMode",
  "ipam",
  "capabilities",
];
const KNOWN_IPAM = ["type", "dataDir", "subnet", "ranges", "routes"];

/**
 * Returns whether the built-in plugin supports the whole configuration: one range per IP family, no
 * NAT and no VLANs.
 */
export function bridgeSupports(conf: PluginConf): boolean {
  const ipam = (conf["ipam"] ?? {}) as {
    type?: string;
    subnet?: string;
    ranges?: { subnet: string }[][];
    routes?: { dst: string }[];
  };
  const sets = ipam.ranges ?? [[{ subnet: ipam.subnet ?? "" }]];
  const families = sets.map((set) => getIpFamily(set[0]?.subnet ?? ""));

  const plain =
    Object.keys(conf).every((key) => KNOWN.includes(key)) &&
    Object.keys(ipam).every((key) => KNOWN_IPAM.includes(key));
  const ranges = sets.every(
    (set) =>
      hasLength(set, 1) &&
      Object.keys(set[0]).every((key) => key === "subnet" || key === "gateway"),
  );
  const routes = (ipam.routes ?? []).every((route) =>
    Object.keys(route).every((key) => key === "dst"),
  );

  return (
    plain &&
    ranges &&
    routes &&
    !conf["ipMasq"] &&
    ipam.type === "host-local" &&
    new Set(families).size === sets.length
  );
}

/**
 * Connects the pod to a bridge on the node with a veth pair, like containernetworking's `bridge`
 * plugin.
 */
export const bridgePlugin: PluginRunner = async (command, conf, attachment) => {
  if (command === "DEL") {
    // usually the veth was deleted with the pod's namespace
    await ip([`link del ${deriveVethName(attachment)}`]).catch(() => {});
    release(conf, attachment);
    return undefined;
  }
  const leases = reserve(conf, attachment);
  try {
    await connect(conf, attachment, leases);
  } catch (error) {
    release(conf, attachment);
    throw error;
  }
  return result(conf, attachment, leases);
};

async function connect(
  conf: PluginConf,
  attachment: Attachment,
  leases: readonly Lease[],
): Promise<void> {
  const bridge = String(conf["bridge"] ?? "cni0");
  // `ip` identifies a namespace by the PID of a process in it, or by the path where it is mounted.
  const namespace = /^\/proc\/(\d+)\/ns\/net$/.exec(attachment.netns)?.[1] ?? attachment.netns;
  const veth = deriveVethName(attachment);

  const addPair = async () => {
    // A batch has no escapes, and the path may contain spaces or quotes.
    await runIp([
      tool("ip"),
      "link",
      "add",
      veth,
      "type",
      "veth",
      "peer",
      "name",
      attachment.ifName,
      "netns",
      namespace,
    ]);
    await ip([
      `link set ${veth} master ${bridge} up`,
      ...(conf["hairpinMode"] ? [`link set ${veth} type bridge_slave hairpin on`] : []),
    ]);
  };

  if (!ready.has(identifySetup(bridge, leases))) await setUpBridge(conf, bridge, leases);
  try {
    await addPair();
  } catch {
    // The bridge was removed since this process set it up, so it is set up again.
    // If it stays, the second attempt fails.
    await ip([`link del ${deriveVethName(attachment)}`]).catch(() => {});
    await setUpBridge(conf, bridge, leases);
    await addPair();
  }

  await ip(
    [
      "link set lo up",
      ...leases.map(
        ({ address }) =>
          `addr add ${address} ${getAddressOptions(address)} dev ${attachment.ifName}`,
      ),
      `link set ${attachment.ifName} up`,
      ...leases.flatMap(({ address, gateway }) =>
        listRoutes(conf, getIpFamily(address)).map(
          (dst) => `route replace ${dst} via ${gateway} dev ${attachment.ifName}`,
        ),
      ),
    ],
    {
      netns: attachment.netns,
      ipv6: leases.some(({ address }) => getIpFamily(address) === "IPv6"),
    },
  );
}

/**
 * Returns the options with which `ip` adds an address. IPv4 addresses need a broadcast address. For
 * IPv6, duplicate address detection would delay use by a second.
 */
const getAddressOptions = (address: string): string =>
  getIpFamily(address) === "IPv6" ? "nodad" : "broadcast +";

/** A node that registers again may get another pod CIDR, whose gateway the bridge needs too. */
const identifySetup = (bridge: string, leases: readonly Lease[]): string =>
  [bridge, ...leases.map(({ gateway }) => gateway)].join(" ");

async function setUpBridge(
  conf: PluginConf,
  bridge: string,
  leases: readonly Lease[],
): Promise<void> {
  // Pin the bridge's MAC address. Otherwise it takes the lowest one among its ports, which changes
  // as pods come and go and leaves stale entries in the neighbors' ARP caches.
  await ip([
    `link add name ${bridge} address ${deriveMacAddress(bridge, leases[0]!)} type bridge`,
  ]).catch((error: Error) => {
    if (!/File exists/.test(error.message)) throw error;
  });
  const isGateway = conf["isGateway"] || conf["isDefaultGateway"];
  const gateways = isGateway
    ? leases.map(({ address, gateway }) => `${gateway}/${address.split("/")[1]}`)
    : [];
  await ip([
    ...gateways.map(
      (address) => `addr replace ${address} ${getAddressOptions(address)} dev ${bridge}`,
    ),
    `link set ${bridge} up`,
  ]);
  for (const family of new Set(gateways.map(getIpFamily))) enableForwarding(family);
  ready.add(identifySetup(bridge, leases));
}

const FORWARDING: Record<IpFamily, string> = {
  IPv4: "net.ipv4.ip_forward",
  IPv6: "net.ipv6.conf.all.forwarding",
};

/**
 * Turns on IP forwarding. In a container /proc/sys is read-only, but Docker has turned it on there
 * already.
 */
function enableForwarding(family: IpFamily): void {
  const file = `/proc/sys/${FORWARDING[family].replaceAll(".", "/")}`;
  if (readFileSync(file, "utf8").trim() === "1") return;
  try {
    writeFileSync(file, "1");
  } catch (error) {
    throw new Error(
      `could not enable forwarding: ${(error as Error).message}; start the node with sysctl ${FORWARDING[family]}=1`,
      {
        cause: error,
      },
    );
  }
}

const DEFAULT_ROUTE: Record<IpFamily, string> = { IPv4: "0.0.0.0/0", IPv6: "::/0" };

function listRoutes(conf: PluginConf, family: IpFamily): string[] {
  const routes = ((conf["ipam"] as { routes?: { dst: string }[] })?.routes ?? []).map(
    ({ dst }) => dst,
  );
  const familyRoutes = routes.filter((dst) => getIpFamily(dst) === family);
  return conf["isDefaultGateway"]
    ? [...new Set([...familyRoutes, DEFAULT_ROUTE[family]])]
    : familyRoutes;
}

function result(conf: PluginConf, attachment: Attachment, leases: readonly Lease[]): CniResult {
  return {
    cniVersion: String(conf["cniVersion"]),
    interfaces: [
      { name: String(conf["bridge"] ?? "cni0") },
      { name: deriveVethName(attachment) },
      { name: attachment.ifName, sandbox: attachment.netns },
    ],
    ips: leases.map(({ address, gateway }) => ({ address, gateway })),
  };
}

/** Returns a name of 12 characters, since the kernel allows at most 15. */
function deriveVethName(attachment: Attachment): string {
  const digest = createHash("sha1")
    .update(`${attachment.containerId} ${attachment.ifName}`)
    .digest("hex");
  return `veth${digest.slice(0, 8)}`;
}

/**
 * Returns a locally administered MAC address that depends only on the bridge's name and address.
 */
function deriveMacAddress(bridge: string, lease: Lease): string {
  const digest = createHash("sha1").update(`${bridge} ${lease.gateway}`).digest("hex");
  return `0a:58:${[0, 2, 4, 6].map((at) => digest.slice(at, at + 2)).join(":")}`;
}

/**
 * Runs several `ip` commands in a single process, in the network namespace `netns` if it is given.
 * Some container runtimes turn IPv6 off in the namespaces that they create; with `ipv6` it is
 * turned on again.
 */
async function ip(
  commands: string[],
  { netns, ipv6 }: { netns?: string; ipv6?: boolean } = {},
): Promise<void> {
  const batch = [tool("ip"), "-batch", "-"];
  const command = ipv6
    ? ["sh", "-c", `echo 0 > /proc/sys/net/ipv6/conf/all/disable_ipv6; exec "$@"`, "sh", ...batch]
    : batch;
  const argv = [...(netns ? [tool("nsenter"), `--net=${netns}`, "--"] : []), ...command];
  await runIp(argv, { input: `${commands.join("\n")}\n` });
}

async function runIp(argv: string[], options?: RunOptions): Promise<void> {
  const output = await run(argv, options);
  if (output.code !== 0) {
    throw new Error(
      output.stderr.toString().trim().replaceAll("\n", "; ") ||
        `ip exited with code ${output.code}`,
    );
  }
}
