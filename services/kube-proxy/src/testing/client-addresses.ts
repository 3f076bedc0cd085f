// A test runs this script in its own network namespace. It creates a bridge with two pods
// (10.244.1.5 and 10.244.1.6) and another node (10.9.9.2). It then connects to the second pod,
// itself and the other node on behalf of a client, and prints the source IPs they see as JSON.
import { spawn } from "node:child_process";
import { once } from "node:events";
import net from "node:net";
import { silentLogger } from "@flotilla/base";
import { ip, ipBatch } from "@flotilla/forwarding/kernel.ts";
import { systemClock } from "@flotilla/process";
import { ClientAddresses } from "../client-addresses.ts";

/** Responds with the client's address, until stdin is closed. */
const SERVER = `
net.createServer((socket) => socket.end(socket.remoteAddress)).listen(8080, "0.0.0.0", () => console.log("listening"));
process.stdin.on("end", () => process.exit()).resume();`;

/** Starts a peer in its own network namespace, connected by the veth interface `link`. */
async function startPeer(address: string, gateway: string, link: string): Promise<void> {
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
  await ipBatch(["nsenter", `--net=/proc/${pid}/ns/net`, "ip"], address, inside);
}

await ip(
  "",
  "link set lo up",
  "link add cni0 type bridge",
  "address add 10.244.1.1/24 dev cni0",
  "link set cni0 up",
);
await startPeer("10.244.1.5", "10.244.1.1", "client");
await startPeer("10.244.1.6", "10.244.1.1", "pod");
await startPeer("10.9.9.2", "10.9.9.1", "uplink");
await ip(
  "",
  "link set client master cni0 up",
  "link set pod master cni0 up",
  "address add 10.9.9.1/24 dev uplink",
  "link set uplink up",
);

const addresses = new ClientAddresses({ clock: systemClock, log: silentLogger }, ["10.244.0.0/16"]);
await addresses.sync({ metadata: { name: "a" }, spec: { podCIDRs: ["10.244.1.0/24"] } });
const server = net
  .createServer((socket) => socket.end(`${socket.remoteAddress}`))
  .listen(8080, "10.244.1.1");

async function seenBy(host: string, client: string): Promise<string> {
  const localAddress = await new Promise<string | undefined>((resolve) =>
    addresses.aliases.of(client, resolve),
  );
  const socket = net.connect({ host, port: 8080, ...(localAddress ? { localAddress } : {}) });
  let got = "";
  for await (const chunk of socket.setTimeout(10_000, () =>
    socket.destroy(new Error(`${host} timed out`)),
  )) {
    got += chunk;
  }
  return got;
}

const results = {
  pod: await seenBy("10.244.1.6", "10.244.1.5"),
  podOfOutsider: await seenBy("10.244.1.6", "203.0.113.9"),
  node: await seenBy("10.244.1.1", "10.244.1.5"),
  otherNode: await seenBy("10.9.9.2", "10.244.1.5"),
};
server.close();
process.stdout.write(JSON.stringify(results), () => process.exit());
