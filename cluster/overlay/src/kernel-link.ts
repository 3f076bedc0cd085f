import { ip } from "@flotilla/forwarding/kernel.ts";
import { run } from "@flotilla/process/command.ts";
import { hasAddress, type Link, type LinkConfig } from "./link.ts";
import type { Peer } from "./peers.ts";
import { OVERHEAD_BYTES, VNI } from "./vxlan.ts";

/**
 * Creates a kernel VXLAN interface.
 * @throws Error if the kernel lacks VXLAN
 */
export async function createKernelLink({ name, local, port }: LinkConfig): Promise<Link> {
  await run(["bridge", "-V"]); // fail early: FDB entries can't be added without this command
  await ip(
    "",
    `link add ${name} type vxlan id ${VNI} local ${local.host} dstport ${port} nolearning`,
  );
  return {
    kind: "the kernel's VXLAN",
    overheadBytes: OVERHEAD_BYTES,
    async change(removed, added) {
      // A retry removes the same hosts again, and they may already be gone. Any other cause also
      // fails the next command.
      await bridge(removed.filter(hasAddress).map((peer) => deleteFdbEntry(name, peer))).catch(
        () => {},
      );
      await bridge(added.filter(hasAddress).map((peer) => addFdbEntry(name, peer)));
    },
    close() {
      // The interface is kept, so that pod traffic continues while this process restarts.
    },
  };
}

const addFdbEntry = (name: string, { mac, host }: Peer): string =>
  `fdb replace ${mac} dev ${name} dst ${host} self permanent`;
const deleteFdbEntry = (name: string, { mac, host }: Peer): string =>
  `fdb delete ${mac} dev ${name} dst ${host} self`;

async function bridge(lines: readonly string[]): Promise<void> {
  if (lines.length === 0) return;
  await run(["bridge", "-force", "-batch", "-"], { stdin: `${lines.join("\n")}\n` });
}
