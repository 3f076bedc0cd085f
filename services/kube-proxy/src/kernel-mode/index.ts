import { writeFileSync } from "node:fs";
import { formatCidr, getIpFamily, mustParseCidr } from "@flotilla/base";
import { ip, runNft } from "@flotilla/forwarding/kernel.ts";
import { deleteUdpFlows } from "@flotilla/linux/conntrack.ts";
import { BridgeRedirects } from "../bridge-redirects.ts";
import type { Mode, ModeConfig, ModeDeps } from "../mode.ts";
import { nodeFamilies, readMainAddresses } from "../node-addresses.ts";
import { KernelForwarder } from "./kernel-forwarder.ts";

/**
 * Lets packets from 127.0.0.1 be routed through other interfaces, which localhost NodePorts need.
 */
export const ROUTE_LOCALNET = "/proc/sys/net/ipv4/conf/all/route_localnet";

/**
 * Creates the nftables proxy mode: the kernel forwards Service traffic, as in upstream's mode of
 * the same name (KEP-3866).
 */
export function kernelMode(
  deps: Pick<ModeDeps, "clock" | "log" | "serviceRanges">,
  { podRanges }: ModeConfig,
): Mode {
  const { clock, log, serviceRanges } = deps;
  const redirects = new BridgeRedirects(log);
  let lacksConntrack = false;
  const forwarder = new KernelForwarder({
    clock,
    log,
    nft: runNft,
    families: nodeFamilies,
    networkConfig: () => ({
      podRanges,
      serviceRanges: serviceRanges(),
      bridgedRanges: redirects.missing.map(({ range }) => range),
    }),
    deleteUdpFlows: (matches) =>
      deleteUdpFlows(matches).catch((error: Error) => {
        if (!lacksConntrack) {
          log.warn("could not clear stale UDP conntrack entries", { error: error.message });
        }
        lacksConntrack = true;
      }),
  });

  try {
    writeFileSync(ROUTE_LOCALNET, "1");
  } catch (error) {
    log.warn("could not enable localhost NodePorts", { error: (error as Error).message });
  }

  const normalize = (range: string) => formatCidr(mustParseCidr(range));
  return {
    forwarder,
    // Traffic that no rule matches must terminate on this node instead of following the default
    // route.
    async add(range) {
      const main = (await readMainAddresses())[getIpFamily(range)];
      await ip(
        range,
        `route replace local ${normalize(range)} dev lo${main ? ` src ${main}` : ""}`,
      );
    },
    remove: (range) => ip(range, `route delete local ${normalize(range)} dev lo`),
    sharesPorts: false,
    prepare() {},
    applied(rules, node) {
      void redirects.sync(node).then((changed) => {
        if (changed) forwarder.sync(rules);
      });
    },
  };
}
