import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { test } from "node:test";
import type { Node, Pod } from "@flotilla/api";
import { NetworkFault } from "@flotilla/rpc/control";
import { FakeClock } from "@flotilla/testing";
import { degradedLinkCommands } from "./degraded-links.ts";
import type { Hosts } from "./hosts.ts";
import { unreachableKubeletWarnings } from "./kubelet-ports.ts";
import { linkTable } from "./link-rules.ts";
import { RemoteFault } from "./remote-fault.ts";
import { componentsOf, hostWarnings, nodeStatusesOf } from "./status.ts";

const flow = (from: string, to: string, toPorts: number[] = []) => ({ from, to, toPorts, fromPorts: [] });
const addresses = new Map([
  ["berlin", "10.61.1.2"],
  ["madrid", "10.61.2.2"],
]);

test("a host drops packets to and from another host", () => {
  const cut = NetworkFault.create({ flows: [flow("berlin", "madrid"), flow("madrid", "berlin")], lossPermille: 1000 });
  assert.equal(
    linkTable("x", cut, "berlin", addresses),
    "table inet flotilla-fault-x { flags owner; " +
      "chain incoming { type filter hook prerouting priority -400; ip saddr 10.61.2.2 counter drop; }; " +
      "chain outgoing { type filter hook postrouting priority 400; ip daddr 10.61.2.2 counter drop; }; }",
  );
});

test("partial packet loss in one direction to one port", () => {
  const loss = NetworkFault.create({ flows: [flow("berlin", "madrid", [10250])], lossPermille: 300 });
  const rules = linkTable("x", loss, "berlin", addresses);
  assert.match(
    rules,
    /postrouting priority 400; ip daddr 10\.61\.2\.2 tcp dport \{ 10250 \} numgen random mod 1000 < 300 counter drop; \}/,
  );
  assert.match(rules, /prerouting priority -400; \}/);
});

test("each sending host delays packets on the interface that routes to the peer", async () => {
  const hosts = { run: async (host: string) => JSON.stringify([{ dev: `card-of-${host}` }]) } as unknown as Hosts;
  const fault = NetworkFault.create({ flows: [flow("berlin", "madrid"), flow("madrid", "berlin", [6443])], delayMs: 100 });
  const faultCommands = await degradedLinkCommands(hosts, "x", fault, addresses);
  const interfaces = faultCommands.map(({ host, input }) => [host, JSON.parse(input).kind.value.interfaces]);
  const network = "/proc/self/ns/net";
  assert.deepEqual(interfaces, [
    ["berlin", [{ network, device: "card-of-berlin", matches: ["ip daddr 10.61.2.2"] }]],
    ["madrid", [{ network, device: "card-of-madrid", matches: ["ip daddr 10.61.1.2 tcp dport { 6443 }"] }]],
  ]);
  const [{ isActive, effect }] = faultCommands as [(typeof faultCommands)[0]];
  assert.equal(isActive('\n{"id":"x","hits"'), false, "half a line says nothing");
  assert.equal(isActive('\n{"id":"x","hits":0}\n'), true);
  assert.throws(() => isActive('\n{"id":"x","problem":"nft is needed"}\n'), /nft is needed/);
  const reports = '{"id":"x","hits":0,"text":""}\n{"id":"x","hits":3,"text":"packets: 3 delayed"}\n';
  assert.deepEqual(await effect(reports), { hits: 3, text: "packets: 3 delayed" });
});

const node = (name: string, ready: string, labels = {}): Node =>
  ({
    metadata: { name, labels },
    status: { conditions: [{ type: "Ready", status: ready }], addresses: [{ type: "InternalIP", address: addresses.get(name) }] },
  }) as Node;
const pod = (labels: Record<string, string>, nodeName: string, ready: string): Pod =>
  ({ metadata: { labels }, spec: { nodeName }, status: { conditions: [{ type: "Ready", status: ready }] } }) as Pod;

test("the status of hosts and components comes from the API", () => {
  const nodes = [node("berlin", "True", { "node-role.kubernetes.io/control-plane": "" }), node("madrid", "Unknown")];
  assert.deepEqual(
    nodeStatusesOf(nodes).map(({ name, role, address, state }) => [name, role, address, state]),
    [
      ["berlin", "control-plane", "10.61.1.2", "running"],
      ["madrid", "worker", "10.61.2.2", "unreachable"],
    ],
  );
  const pods = [
    pod({ "k8s-app": "pod-network" }, "berlin", "True"),
    pod({ component: "etcd" }, "berlin", "False"),
    pod({}, "berlin", "True"),
  ];
  assert.deepEqual(
    componentsOf({ nodes, pods, leaders: { etcd: "berlin" } }).map(({ name, state, leader }) => [name, state, leader]),
    [
      ["etcd-berlin", "not ready", true],
      ["kubelet-berlin", "running", false],
      ["kubelet-madrid", "unreachable", false],
      ["pod-network-berlin", "running", false],
    ],
  );
  assert.match(hostWarnings(nodes).join(), /^madrid has stopped reporting/);
});

test("status warns about unreachable kubelets", async (t) => {
  const server = createServer().listen(0, "127.0.0.1");
  t.after(() => server.close());
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const at = (name: string, ready: string, port: number): Node => {
    const { metadata, status } = node(name, ready);
    const addresses = [{ type: "InternalIP", address: "127.0.0.1" }];
    return { metadata, status: { ...status, addresses, daemonEndpoints: { kubeletEndpoint: { Port: port } } } };
  };
  const warnings = await unreachableKubeletWarnings([at("berlin", "True", port), at("madrid", "True", 1), at("paris", "Unknown", 1)]);
  assert.equal(warnings.length, 1);
  assert.match(warnings[0]!, /^the kubelet of madrid can't be reached at 127\.0\.0\.1:1/);
});

test("a fault stays active although its process prints a terminal warning", async () => {
  const calls: string[] = [];
  const program = {
    output: () => "started",
    errors: () => "Cannot read termcap database;\nusing dumb terminal settings.\n",
    onOutput() {},
    exited: new Promise<undefined>(() => {}),
    write: () => program.onOutput(),
    closeStdin: () => void calls.push("end"),
  };
  const hosts = { start: async () => program } as unknown as Hosts;
  const effect = async () => ({ hits: 0, text: "" });
  const faultCommand = {
    host: "madrid",
    command: ["nft", "-i"],
    input: "table",
    isActive: (output: string) => output === "started",
    effect,
  };
  await new RemoteFault({ clock: new FakeClock(), hosts }, faultCommand).apply();
  assert.deepEqual(calls, []);
});
