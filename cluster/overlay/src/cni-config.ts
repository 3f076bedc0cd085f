import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { unlessErrorCode } from "@flotilla/base";
import { replaceFile } from "@flotilla/process";

const FILE = "10-flotilla.conflist";

/**
 * Returns the CNI configuration for a bridge without NAT, with host-local IPAM on the pod CIDR. The
 * plugins come from the `kubernetes-cni` package.
 */
export const cniConfig = (pods: string): object => ({
  cniVersion: "0.4.0",
  name: "flotilla",
  plugins: [
    {
      type: "bridge",
      bridge: "cni0",
      isGateway: true,
      ipMasq: false,
      hairpinMode: true,
      ipam: { type: "host-local", ranges: [[{ subnet: pods }]], routes: [{ dst: "0.0.0.0/0" }] },
    },
    { type: "portmap", capabilities: { portMappings: true } },
  ],
});

/** Writes the configuration unless it is up to date. */
export function writeCniConfig(dir: string, config: object): void {
  const path = join(dir, FILE);
  const text = `${JSON.stringify(config, undefined, 2)}\n`;
  if (unlessErrorCode(["ENOENT"], () => readFileSync(path, "utf8")) === text) return;
  mkdirSync(dir, { recursive: true });
  replaceFile(path, text);
}
