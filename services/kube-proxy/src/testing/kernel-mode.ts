// A test runs this script in its own network namespace. It creates a bridge with the pods
// 10.244.1.5 to 10.244.1.7, and another node (10.9.9.2). It then sends traffic through the nftables
// rules from the first pod, the other node and itself, and prints what the clients see.
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import net from "node:net";
import { promisify } from "node:util";
import { silentLogger } from "@flotilla/base";
import { allBackends, type Rule } from "@flotilla/forwarding";
import { ip, ipBatch } from "@flotilla/forwarding/kernel.ts";
import { systemClock } from "@flotilla/process";
import { eventually } from "@flotilla/testing";
import { kernelMode } from "../kernel-mode/index.ts";

/**
 * Responds with the pod's name and the client's address over TCP and UDP, until stdin is closed.
 */
const SERVER = `
net.createServer((socket) => socket.end(process.argv[1] + " " + socket.remoteAddress)).listen(8080, "0.0.0.0", () => {
  const udp = dgram.createSocket("udp4").bind(8080, () => console.log("listening"));
  udp.on("message", (data, from) => udp.send(process.argv[1], from.port, from.address));
});
process.stdin.on("end", () => process.exit()).resume();`;
/**
 * Connects to each argument in sequence and prints the responses. An argument is `host:port` or
 * `host:port:timeoutMs`. The default timeout is three minutes, since a busy host may be slow.
 */
const CLIENT = `
const request = (target) => new Promise((done) => {
  const [host, port, limitMs = 180_000] = target.split(":");
  let got = "";
  const socket = net.connect({ host, port }).on("data", (data) => (got += data));
  socket.setTimeout(Number(limitMs), () => socket.destroy(new Error("silence"))).on("error", (error) => (got = error.code ?? error.message));
  socket.on("close", () => done(got));
});
(async () => { for (const target of process.argv.slice(1)) console.log(await request(target)); })();`;
/** Sends a datagram from a fixed port for each line on stdin, and prints the responses. */
const UDP_CLIENT = `
const udp = dgram.createSocket("udp4").bind(4000, () => console.log("ready"));
udp.on("message", (data) => console.log(String(data)));
process.stdin.on("data", () => udp.send("?", 53, "10.96.0.10")).on("end", () => process.exit());`;

const namespaces = new Map<string, string>();

/** Starts a peer in its own network namespace, connected by the veth interface `link`. */
async function startPeer(
  name: string,
  address: string,
  gateway: string,
  link: string,
): Promise<void> {
  const { pid, stdout } = spawn("unshare", ["--net", process.execPath, "-e", SERVER, name], {
    stdio: ["pipe", "pipe", "inherit"],
  });
  await once(stdout, "data");
  await ip(address, `link add ${link} type veth peer name eth0 netns ${pid}`);
  const inside = [
    "link set lo up",
    "link set eth0 up",
    `address add ${address}/24 dev eth0`,
    `route add default via ${gateway}`,
  ];
  await ipBatch(["nsenter", `--net=/proc/${pid}/ns/net`, "ip"], address, inside);
  namespaces.set(name, `--net=/proc/${pid}/ns/net`);
}

/** Connects to the targets from a peer or from this node. Resolves to the responses. */
async function request(from: string, ...targets: string[]): Promise<string[]> {
  const enter = namespaces.has(from) ? ["nsenter", namespaces.get(from)!] : ["env"];
  const [command = "", ...args] = [...enter, process.execPath, "-e", CLIENT, ...targets];
  return (await promisify(execFile)(command, args)).stdout.trim().split("\n");
}

const unique = (results: string[]): string => [...new Set(results)].sort().join(", ");
const times = (count: number, target: string): string[] => Array<string>(count).fill(target);

// A new namespace inherits this from the host, where it depends on whether a cluster is running.
writeFileSync("/proc/sys/net/ipv4/ip_forward", "1");
await ip(
  "",
  "link set lo up",
  "link add cni0 type bridge",
  "address add 10.244.1.1/24 dev cni0",
  "link set cni0 up",
);
for (const [name, last] of Object.entries({ client: 5, a: 6, b: 7 })) {
  await startPeer(name, `10.244.1.${last}`, "10.244.1.1", `pod-${name}`);
  await ip(
    "",
    `link set pod-${name} master cni0 up`,
    `link set pod-${name} type bridge_slave hairpin on`,
  );
}
await startPeer("node", "10.9.9.2", "10.9.9.1", "uplink");
await ip(
  "",
  "address add 10.9.9.1/24 dev uplink",
  // The kernel then doesn't report the link as running, as for a moment after it was created.
  "link set uplink mode dormant",
  "link set uplink up",
  "route add default via 10.9.9.2",
);

const problems: string[] = [];
const recordProblem = (message: string, fields: object = {}) =>
  problems.push(`${message} ${JSON.stringify(fields)}`);
const mode = kernelMode(
  {
    clock: systemClock,
    log: { ...silentLogger, warn: recordProblem, error: recordProblem },
    serviceRanges: () => ["10.96.0.0/12"],
  },
  { podRanges: ["10.244.0.0/16"], routes: true },
);
await mode.add("10.96.0.0/12");

const PODS = ["10.244.1.6:8080", "10.244.1.7:8080"];
const rules = new Map<string, Rule>();
/** Changes the rule of one address, such as "TCP 10.96.0.5 80". */
async function serve(key: string, backends: string[], more: Partial<Rule> = {}): Promise<void> {
  const [protocol, address, port] = key.split(" ") as ["TCP" | "UDP", string, string];
  rules.set(key, {
    key,
    protocol,
    address,
    port: Number(port),
    service: "d/s:80",
    backends,
    ...more,
  });
  const all = new Map(rules);
  mode.forwarder.sync(all);
  mode.applied(all, { metadata: { name: "a" }, spec: { podCIDRs: ["10.244.1.0/24"] } });
  await eventually(
    `${key} ${problems}`,
    () => mode.forwarder.listening().includes(key) === allBackends(rules.get(key)!).length > 0,
  );
}

const server = net
  .createServer((socket) => socket.end(`this ${socket.remoteAddress}`))
  .listen(8081, "10.9.9.1");
await once(server, "listening");
const podCidrs = ["10.244.0.0/16"];
const allCidrs = ["0.0.0.0/0"];
await serve("TCP 10.96.0.5 80", PODS, { preserveSource: podCidrs });
await serve("TCP 10.96.0.6 80", PODS, { preserveSource: podCidrs, affinityMs: 60_000 });
await serve("TCP 10.96.0.7 80", [], { preserveSource: podCidrs });
await serve("TCP 10.96.0.8 80", ["10.244.1.5:8080"], { preserveSource: podCidrs });
await serve("TCP 10.96.0.9 80", ["10.9.9.1:8081"], { preserveSource: podCidrs });
await serve("TCP 10.9.9.1 30080", ["10.244.1.6:8080"]);
await serve("TCP 127.0.0.1 30080", ["10.244.1.6:8080"]);
await serve("TCP 10.9.9.1 30081", ["10.244.1.6:8080"], { preserveSource: allCidrs });
await serve("TCP 10.9.9.1 30082", ["10.244.1.6:8080"], { sources: ["10.244.0.0/16"] });
await serve("TCP 9.9.9.9 80", ["10.244.1.6:8080"]);
await serve("TCP 9.9.9.8 80", []);
await serve("TCP 10.9.9.1 30083", [], {
  preserveSource: allCidrs,
  internal: { clients: podCidrs, backends: ["10.244.1.7:8080"] },
});
await serve("TCP 10.9.9.1 30084", PODS.slice(0, 1), {
  preserveSource: allCidrs,
  affinityMs: 60_000,
  internal: { clients: podCidrs, backends: PODS.slice(1) },
});
await serve("UDP 10.96.0.10 53", ["10.244.1.6:8080"], { preserveSource: podCidrs });

const results: Record<string, string> = {
  service: unique(await request("client", ...times(20, "10.96.0.5:80"))),
  ownService: unique(await request("client", "10.96.0.8:80")),
  closed: unique(await request("client", "10.96.0.7:80", "10.96.0.99:80", "9.9.9.8:80")),
  fromNode: unique(
    await request("", "10.96.0.5:80", "127.0.0.1:30080", "9.9.9.9:80").then((all) =>
      all.map((text) => text.split(" ")[1]!),
    ),
  ),
  itself: unique(await request("", "10.96.0.9:80")),
  nodePort: unique(await request("node", "10.9.9.1:30080")),
  nodePortLocal: unique(await request("node", "10.9.9.1:30081")),
  restricted: unique(await request("node", "10.9.9.1:30082")),
  localPolicyFromPod: unique(
    await request("client", ...times(5, "10.9.9.1:30083"), ...times(5, "10.9.9.1:30084")),
  ),
  localPolicyFromHere: unique(await request("", "10.9.9.1:30083", "10.9.9.1:30084")),
  localPolicyFromOutside: unique(await request("node", "10.9.9.1:30083", "10.9.9.1:30084")),
  allowed: unique(await request("client", "10.9.9.1:30082")),
};

// A peer that sends packets for 127.0.0.1 to this node must not reach ports bound to loopback.
const secret = net.createServer((socket) => socket.end("secret")).listen(8082, "127.0.0.1");
await once(secret, "listening");
const route =
  "echo 1 > /proc/sys/net/ipv4/conf/all/route_localnet; ip address flush dev lo; ip route add 127.0.0.1 via 10.9.9.1";
await promisify(execFile)("nsenter", [namespaces.get("node")!, "sh", "-euc", route]);
results.localhost = unique(await request("node", "127.0.0.1:8082:10000"));

const [first = ""] = await request("client", "10.96.0.6:80");
const stays = new Set(await request("client", ...times(10, "10.96.0.6:80")));
const other = PODS.filter((pod) => (pod === PODS[0]) !== first.startsWith("a"));
await serve("TCP 10.96.0.6 80", other, { preserveSource: podCidrs, affinityMs: 60_000 });
const next = await request("client", "10.96.0.6:80");
await serve("TCP 10.96.0.6 80", PODS, { preserveSource: podCidrs, affinityMs: 60_000 });
const after = new Set(await request("client", ...times(10, "10.96.0.6:80")));
results.affinity = [
  stays.size === 1 && stays.has(first),
  next[0] !== first && next[0] !== "",
  after.size === 1 && after.has(next[0]!),
].join();

const udp = spawn("nsenter", [namespaces.get("client")!, process.execPath, "-e", UDP_CLIENT], {
  stdio: ["pipe", "pipe", "inherit"],
});
const line = async () => String((await once(udp.stdout, "data"))[0]).trim();
await line();
const send = () => {
  udp.stdin.write("\n");
  return line();
};
const before = await send();
await serve("UDP 10.96.0.10 53", ["10.244.1.7:8080"], { preserveSource: podCidrs });
await eventually("the client gets the other endpoint", async () => (await send()) !== before);
results.udp = `${before}, ${await send()}`;
process.stdout.write(JSON.stringify({ ...results, problems }), () => process.exit());
