import { linkSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { hasErrorCode, parseIp, unlessErrorCode } from "@flotilla/base";
import type { Attachment, PluginConf } from "../types.ts";
import { candidates, getGateway, parseSubnet } from "./addresses.ts";

export const DEFAULT_DIR = "/var/lib/cni/networks";

export interface Lease {
  address: string; // with the prefix length, e.g. "10.244.1.5/24"
  gateway: string;
}

interface Range {
  subnet: string;
  gateway?: string;
}

interface IpamConf {
  dataDir?: string;
  subnet?: string;
  /** The pod gets an address from each set of ranges. */
  ranges?: Range[][];
}

/**
 * Returns the first range of each set. The built-in plugin is only used for sets with one range.
 */
export function getRanges(conf: PluginConf): Range[] {
  const { ranges, subnet } = (conf["ipam"] ?? {}) as IpamConf;
  return ranges ? ranges.flatMap((set) => set.slice(0, 1)) : subnet ? [{ subnet }] : [];
}

const getDataDir = (conf: PluginConf): string =>
  join((conf["ipam"] as IpamConf | undefined)?.dataDir ?? DEFAULT_DIR, String(conf["name"]));

/**
 * Allocates one address from each range to a container. The on-disk layout matches the host-local
 * plugin, so the two are interchangeable: each address is a file that holds the container ID and
 * interface name. Creating that file reserves the address.
 */
export function reserve(conf: PluginConf, attachment: Attachment): Lease[] {
  const ranges = getRanges(conf);
  if (ranges.length === 0) throw new Error("ipam: no IP range is configured");
  try {
    return ranges.map((range, index) => reserveFrom(range, index, getDataDir(conf), attachment));
  } catch (error) {
    release(conf, attachment);
    throw error;
  }
}

function reserveFrom(range: Range, index: number, dir: string, attachment: Attachment): Lease {
  const subnet = parseSubnet(range.subnet);
  const gateway = range.gateway || getGateway(subnet);
  const last = join(dir, `last_reserved_ip.${index}`);
  mkdirSync(dir, { recursive: true });
  // A lease appears together with its content, so an empty one can only be left from a power
  // failure.
  const lease = join(dir, `.lease-${process.pid}`);
  rmSync(lease, { force: true });
  writeFileSync(lease, `${attachment.containerId}\r\n${attachment.ifName}`);
  try {
    for (const address of candidates(subnet, parseIp(readOrEmpty(last).trim())?.value)) {
      if (address === gateway || !tryLink(lease, join(dir, address))) continue;
      writeFileSync(last, address);
      return { address: `${address}/${subnet.prefix}`, gateway };
    }
  } finally {
    rmSync(lease);
  }
  throw new Error(
    `failed to allocate for range ${index}: no IP addresses available in range set: ${range.subnet}`,
  );
}

function tryLink(file: string, name: string): boolean {
  try {
    linkSync(file, name);
    return true;
  } catch (error) {
    if (!hasErrorCode(error, "EEXIST")) throw error;
    return false;
  }
}

/**
 * Frees the container's addresses, if it has any, and those whose owner was lost in a power
 * failure.
 */
export function release(conf: PluginConf, attachment: Attachment): void {
  const dir = getDataDir(conf);
  for (const name of unlessErrorCode(["ENOENT", "ENOTDIR"], () => readdirSync(dir)) ?? []) {
    if (!parseIp(name)) continue;
    const [id, ifName] =
      unlessErrorCode(["ENOENT"], () => readFileSync(join(dir, name), "utf8"))?.split(/\r?\n/) ??
      [];
    const isOwn =
      id === attachment.containerId && (ifName === undefined || ifName === attachment.ifName);
    if (isOwn || id === "") rmSync(join(dir, name), { force: true });
  }
}

function readOrEmpty(path: string): string {
  return unlessErrorCode(["ENOENT"], () => readFileSync(path, "utf8")) ?? "";
}
