// Runs the overlay on one test host. Arguments: the host's number; the addresses of all hosts (the
// overlay address for a host behind NAT); kernel, process or encrypted; a work directory.
import type { Node } from "@flotilla/api";
import { silentLogger } from "@flotilla/base";
import type { Informer } from "@flotilla/client";
import { systemClock, systemRandom } from "@flotilla/process";
import { Overlay } from "../app.ts";
import { FrameCipher } from "../cipher.ts";
import { createEncryptedLink } from "../encrypted-link.ts";
import { readMtu, runIp } from "../host-network.ts";
import { createKernelLink } from "../kernel-link.ts";
import type { Peer } from "../peers.ts";
import { createUserspaceLink } from "../userspace-link.ts";

const [nodeName = "", addresses = "", backend] = process.argv.slice(2);
const nodes = addresses.split(",").map((address, i) => ({
  metadata: { name: `${i + 1}` },
  spec: { podCIDR: `10.244.${i + 1}.0/24` },
  status: { addresses: [{ type: "InternalIP", address }] },
})) as Node[];
const informer = {
  subscribe: () => () => {},
  lister: {
    get: (name: string) => nodes.find(({ metadata }) => metadata.name === name),
    list: () => nodes,
  },
};
const createLink = (local: Peer) => {
  const config = { name: "overlay", local, port: 8472 };
  if (backend === "encrypted") {
    return createEncryptedLink(
      config,
      new FrameCipher(Buffer.alloc(32, 1), systemRandom),
      systemClock,
    );
  }
  return backend === "kernel" ? createKernelLink(config) : createUserspaceLink(config);
};
const deps = {
  clock: systemClock,
  log: { ...silentLogger, error: fail },
  ip: runIp,
  getMtu: readMtu,
  createLink,
  writeCniConfig: () => {},
};
// The overlay only uses these members of an informer.
await new Overlay(
  { ...deps, nodes: informer as unknown as Informer<Node> },
  { device: "overlay", nodeName },
).sync();
process.stdout.write("ready\n");

function fail(message: string, details?: object): void {
  process.stderr.write(`${message} ${JSON.stringify(details)}\n`);
  process.exit(1);
}
