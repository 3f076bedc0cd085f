// A test runs this script in its own network namespace. It creates a bridge with two pods
// (10.244.1.5 and 10.244.1.6) and another node (10.9.9.2). It then connects to the second pod,
// itself and the other node on behalf of a client, and prints the source IPs they see as JSON.
import net from "node:net";
import { silentLogger } from "@flotilla/base";
import { systemClock } from "@flotilla/process";
import { ClientAddresses } from "../client-addresses.ts";
import { createPodNetwork } from "./pod-network.ts";

await createPodNetwork();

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
