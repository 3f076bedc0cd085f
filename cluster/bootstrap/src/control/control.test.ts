import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { test } from "node:test";
import type { Node, Pod } from "@flotilla/api";
import { NodeComponent, NodeComponent_State } from "@flotilla/rpc/node";
import { unreachableKubeletWarnings } from "./kubelet-ports.ts";
import { buildNodeStatuses, hostWarnings, mergeComponents } from "./status.ts";

const addresses = new Map([
  ["berlin", "10.61.1.2"],
  ["madrid", "10.61.2.2"],
]);

const node = (name: string, ready: string, labels = {}): Node =>
  ({
    metadata: { name, labels },
    status: {
      conditions: [{ type: "Ready", status: ready }],
      addresses: [{ type: "InternalIP", address: addresses.get(name) }],
    },
  }) as Node;
const pod = (labels: Record<string, string>, nodeName: string, ready: string): Pod =>
  ({
    metadata: { labels },
    spec: { nodeName },
    status: { conditions: [{ type: "Ready", status: ready }] },
  }) as Pod;

test("the status of hosts and components comes from the API, unless an agent reports on them", () => {
  const nodes = [
    node("berlin", "True", { "node-role.kubernetes.io/control-plane": "" }),
    node("madrid", "Unknown"),
  ];
  assert.deepEqual(
    buildNodeStatuses(nodes).map(({ name, role, address, state }) => [name, role, address, state]),
    [
      ["berlin", "control-plane", "10.61.1.2", "running"],
      ["madrid", "worker", "10.61.2.2", "unreachable"],
    ],
  );

  const paused = NodeComponent.create({
    component: "kubelet",
    state: NodeComponent_State.PAUSED,
    pid: 7,
  });
  const pods = [
    pod({ "k8s-app": "pod-network" }, "berlin", "True"),
    pod({ component: "etcd" }, "berlin", "False"),
    pod({}, "berlin", "True"),
  ];

  assert.deepEqual(
    mergeComponents({
      nodes,
      pods,
      leaders: { etcd: "berlin" },
      reported: new Map([["berlin", [paused]]]),
    }).map(({ name, state, leader }) => [name, state, leader]),
    [
      ["etcd-berlin", "not ready", true],
      ["kubelet-berlin", "paused", false],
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
    return {
      metadata,
      status: { ...status, addresses, daemonEndpoints: { kubeletEndpoint: { Port: port } } },
    };
  };
  const warnings = await unreachableKubeletWarnings([
    at("berlin", "True", port),
    at("madrid", "True", 1),
    at("paris", "Unknown", 1),
  ]);
  assert.equal(warnings.length, 1);
  assert.match(warnings[0]!, /^the kubelet of madrid can't be reached at 127\.0\.0\.1:1/);
});
