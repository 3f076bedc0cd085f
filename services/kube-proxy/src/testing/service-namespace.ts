// A test runs this script in its own network namespace, whose only interface has the addresses
// 10.9.9.1 and fd00:9::1. It serves Services, connects to them, and prints the responses as JSON.
import assert from "node:assert/strict";
import dgram from "node:dgram";
import { once } from "node:events";
import net from "node:net";
import os from "node:os";
import { silentLogger } from "@flotilla/base";
import { createSockets, Listeners, newCounts, type Rule } from "@flotilla/forwarding";
import { systemClock, systemRandom } from "@flotilla/process";
import { eventually } from "@flotilla/testing";
import { ServiceNamespace } from "../service-network/namespace.ts";

const NODE_IP = "10.9.9.1";
const NODE_IPV6 = "fd00:9::1";
const localAddresses = () =>
  Object.values(os.networkInterfaces()).flatMap((list) =>
    (list ?? []).map(({ address }) => address),
  );
const namespace = await ServiceNamespace.create({
  log: silentLogger,
  isService: (address) => address.startsWith("10.96.") || address.startsWith("fd00:96:"),
  localAddresses,
  mainAddresses: { IPv4: NODE_IP, IPv6: NODE_IPV6 },
});
await namespace.add("10.96.0.0/12");
await namespace.add("fd00:96::/112");
const plain = createSockets(systemClock, newCounts(), undefined, namespace.bind);
const sockets = namespace.withExternalAddresses(plain);
const listeners = new Listeners(sockets, {
  clock: systemClock,
  random: systemRandom,
  log: silentLogger,
});

const tcp = net
  .createServer((socket) => socket.end(`endpoint, client ${socket.remoteAddress}`))
  .listen(8080, NODE_IP);
const udp = dgram.createSocket("udp4").bind(8080, NODE_IP);
udp.on("message", (data, from) => udp.send(`endpoint: ${data}`, from.port, from.address));
await Promise.all([once(tcp, "listening"), once(udp, "listening")]);

const addresses = [
  "TCP 10.96.0.5 80",
  "TCP 10.9.9.1 30080",
  "TCP 9.9.9.9 80",
  "UDP 10.96.0.10 53",
  "TCP fd00:96::5 80",
  "TCP fd00:99::9 80",
];
const rules = addresses.map((key): [string, Rule] => {
  const [protocol, address, port] = key.split(" ") as ["TCP" | "UDP", string, string];
  return [
    key,
    {
      key,
      protocol,
      address,
      port: Number(port),
      service: "d/a:80",
      backends: [`${NODE_IP}:8080`],
    },
  ];
});
listeners.sync(new Map(rules));
await eventually("all listen", async () =>
  listeners.listening().length === rules.length ? true : undefined,
);
const wildcard = net.createServer((socket) => socket.end("pod")).listen(80, "0.0.0.0");
await once(wildcard, "listening");

async function request(host: string, port: number): Promise<string> {
  const socket = net.connect(port, host);
  let got = "";
  try {
    for await (const chunk of socket) got += chunk;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code!;
  }
  return got;
}

const client = dgram.createSocket("udp4");
const reply = once(client, "message");
client.send("hello", 53, "10.96.0.10");
const results: Record<string, string> = {
  service: await request("10.96.0.5", 80),
  nodePort: await request(NODE_IP, 30080),
  externalIP: await request("9.9.9.9", 80),
  serviceIPv6: await request("fd00:96::5", 80),
  externalIPv6: await request("fd00:99::9", 80),
  hostNetworkPod: await request(NODE_IP, 80),
  udp: String((await reply)[0]),
};
for (const [protocol, address, port] of [
  ["TCP", "10.96.0.5", 80],
  ["UDP", "10.96.0.10", 53],
] as const) {
  await assert.rejects(namespace.bind(protocol, address, port), { code: "EADDRINUSE" });
}
listeners.sync(new Map());
results.removed = await request("10.96.0.5", 80);
await namespace.bind("TCP", "10.96.0.5", 80); // the address is free again
process.stdout.write(JSON.stringify(results), () => process.exit());
