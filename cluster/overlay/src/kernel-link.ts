import { ip } from "@flotilla/forwarding/kernel.ts";
import { run } from "@flotilla/process/command.ts";
import { hasAddress, type Link, type LinkConfig } from "./link.ts";
import type { Peer } from "./peers.ts";
import { NETWORK_ID, OVERHEAD_BYTES } from "./vxlan.ts";

/** Creates the card by the kernel's VXLAN. @throws Error if this kernel has none */
export async function createKernelLink({ name, own, port }: LinkConfig): Promise<Link> {
  await run(["bridge", "-V"]); // without this program, the card could not learn where other hosts are
  await ip("", `link add ${name} type vxlan id ${NETWORK_ID} local ${own.host} dstport ${port} nolearning`);
  return {
    kind: "the kernel's VXLAN",
    overhead_bytes: OVERHEAD_BYTES,
    async change(gone, fresh) {
      // After a failure, the same hosts are removed again. They may be gone already. Other causes make the next command fail too.
      await bridge(gone.filter(hasAddress).map((peer) => forget(name, peer))).catch(() => {});
      await bridge(fresh.filter(hasAddress).map((peer) => learn(name, peer)));
    },
    close() {
      // The card stays, so that pods reach each other while this program starts again.
    },
  };
}

const learn = (name: string, { mac, host }: Peer): string => `fdb replace ${mac} dev ${name} dst ${host} self permanent`;
const forget = (name: string, { mac, host }: Peer): string => `fdb delete ${mac} dev ${name} dst ${host} self`;

async function bridge(lines: readonly string[]): Promise<void> {
  if (lines.length === 0) return;
  await run(["bridge", "-force", "-batch", "-"], { stdin: `${lines.join("\n")}\n` });
}
