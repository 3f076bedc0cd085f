import { mkdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { getIpFamily, undefinedIfMissing } from "@flotilla/base";
import { replaceFile } from "@flotilla/process";

const FILE = "10-flotilla.conflist";

/**
 * Returns the CNI configuration of the node's pod network: a bridge without NAT, with an address
 * from each pod CIDR.
 */
export function cniConfig(
  podCIDRs: readonly string[],
  ipamDirectory: string,
  hostPorts: boolean,
): object {
  return {
    cniVersion: "0.4.0",
    name: "flotilla",
    plugins: [
      {
        type: "bridge",
        bridge: "cni0",
        isGateway: true,
        ipMasq: false,
        hairpinMode: true,
        ipam: {
          type: "host-local",
          ranges: podCIDRs.map((subnet) => [{ subnet }]),
          routes: podCIDRs.map((subnet) => ({
            dst: getIpFamily(subnet) === "IPv6" ? "::/0" : "0.0.0.0/0",
          })),
          // Several nodes may share a file system, so each has a separate IPAM directory.
          dataDir: ipamDirectory,
        },
      },
      // The portmap plugin needs iptables. It is only used if a pod of this node has a host port.
      ...(hostPorts ? [{ type: "portmap", capabilities: { portMappings: true } }] : []),
    ],
  };
}

/**
 * Writes the configuration if it has changed, and returns whether it has. Readers never see a
 * half-written file.
 */
export async function writeCniConfig(directory: string, config: object): Promise<boolean> {
  const path = join(directory, FILE);
  const text = `${JSON.stringify(config, undefined, 2)}\n`;
  if ((await readFile(path, "utf8").catch(undefinedIfMissing)) === text) return false;
  await mkdir(directory, { recursive: true });
  replaceFile(path, text);
  return true;
}
