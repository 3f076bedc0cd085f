import { spawn } from "node:child_process";
import { once } from "node:events";
import { ip, ipBatch } from "@flotilla/forwarding/kernel.ts";

/** A shell script that disables and hides bridge-nf-call-iptables, as if br_netfilter weren't loaded. */
export const HIDE_BRIDGE_NETFILTER = `
settings=/proc/sys/net/bridge
if [ -e $settings ]; then
  echo 0 > $settings/bridge-nf-call-iptables
  mount -t tmpfs none $settings
fi`;

/** Responds with the client's address, until stdin is closed. */
const SERVER = `
net.createServer((socket) => socket.end(socket.remoteAddress)).listen(8080, "0.0.0.0", () => console.log("listening"));
process.stdin.on("end", () => process.exit()).resume();`;

/**
 * Starts a peer in its own network namespace, connected by the veth interface `link`.
 * @returns the command prefix that enters that namespace
 */
async function startPeer(address: string, gateway: string, link: string): Promise<string[]> {
  const { pid, stdout } = spawn("unshare", ["--net", process.execPath, "-e", SERVER], {
    stdio: ["pipe", "pipe", "inherit"],
  });
  await once(stdout, "data");
  await ip(address, `link add ${link} type veth peer name eth0 netns ${pid}`);
  const inside = [
    "link set eth0 up",
    `address add ${address}/24 dev eth0`,
    `route add default via ${gateway}`,
  ];
  const enter = ["nsenter", `--net=/proc/${pid}/ns/net`];
  await ipBatch([...enter, "ip"], address, inside);
  return enter;
}

/**
 * Turns this network namespace into a node with two pods on a bridge (10.244.1.5 and 10.244.1.6),
 * and a link to another node (10.9.9.2). All three listen on port 8080.
 * @returns the command prefix that runs a process in the first pod
 */
export async function createPodNetwork(): Promise<string[]> {
  await ip(
    "",
    "link set lo up",
    "link add cni0 type bridge",
    "address add 10.244.1.1/24 dev cni0",
    "link set cni0 up",
  );
  const inClient = await startPeer("10.244.1.5", "10.244.1.1", "client");
  await startPeer("10.244.1.6", "10.244.1.1", "pod");
  await startPeer("10.9.9.2", "10.9.9.1", "uplink");
  await ip(
    "",
    "link set client master cni0 up",
    "link set pod master cni0 up",
    "address add 10.9.9.1/24 dev uplink",
    "link set uplink up",
  );
  return inClient;
}
