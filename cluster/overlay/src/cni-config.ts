import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { unlessErrorCode } from "@flotilla/base";
import { replaceFile } from "@flotilla/process";

const FILE = "10-flotilla.conflist";

/**
 * A bridge without NAT, on which each pod gets an address of the range. The plug-ins come from the package `kubernetes-cni`.
 * @param hostPorts whether pods can have ports of the host
 */
export const cniConfig = (pods: string, hostPorts: boolean): object => ({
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
    ...(hostPorts ? [{ type: "portmap", capabilities: { portMappings: true } }] : []),
  ],
});

/** Writes the configuration, if it isn't there already. */
export function writeCniConfig(folder: string, config: object): void {
  const path = join(folder, FILE);
  const text = `${JSON.stringify(config, undefined, 2)}\n`;
  if (unlessErrorCode(["ENOENT"], () => readFileSync(path, "utf8")) === text) return;
  mkdirSync(folder, { recursive: true });
  replaceFile(path, text);
}
