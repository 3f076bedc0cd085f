import { join } from "node:path";
import type { Clock } from "@flotilla/base";
import type { Layout, NodeSpec } from "@flotilla/cluster-spec";
import { forwardServer } from "@flotilla/forwarding/tunnel.ts";
import { listenUnix } from "@flotilla/process/unix-socket.ts";
import { Channel, hotPathDial } from "@flotilla/rpc";
import type { EtcdCredentials } from "../certificates/index.ts";

/** The ports of an etcd member. The peer port also serves the fault API. */
const PORTS = { peer: 2380, client: 2379 } as const;

/** Connects to an etcd member through the relay. */
export async function openMemberChannel(
  layout: Layout,
  node: NodeSpec,
  port: keyof typeof PORTS,
  access: EtcdCredentials,
  clock: Clock,
): Promise<Channel> {
  const path = join(layout.run, `${port}-${node.name}.sock`);
  const server = forwardServer(layout.forwardSocket, () => `${node.address}:${PORTS[port]}`);
  await listenUnix(server, path);
  return new Channel(`unix://${path}`, {
    clock,
    dial: hotPathDial,
    tls: { ...access, servername: node.name },
  });
}
