import assert from "node:assert/strict";
import { test } from "node:test";
import type { EndpointSlice, Service } from "@flotilla/api";
import { planRules } from "./rules.ts";

const nodeInfo = {
  nodeName: "w1",
  nodePortAddresses: ["127.0.0.1", "172.30.0.21"],
  localAddresses: ["127.0.0.1", "172.30.0.21", "fd00::21"],
  sharesPorts: true,
  podRanges: ["10.244.0.0/16"],
};

function service(
  name: string,
  spec: Service["spec"],
  labels: Record<string, string> = {},
): Service {
  return {
    metadata: { namespace: "d", name, labels },
    spec: { clusterIP: "10.96.0.5", ports: [{ port: 80 }], ...spec },
  };
}

/**
 * Creates an EndpointSlice. Endpoints are written as "10.1.0.1@w1 ready", "… terminating" or "…
 * notready".
 */
function slice(
  name: string,
  port: { name?: string; port: number; protocol?: string },
  ...endpoints: string[]
): EndpointSlice {
  return {
    metadata: { namespace: "d", name: `${name}-x`, labels: { "kubernetes.io/service-name": name } },
    addressType: "IPv4",
    ports: [{ protocol: "TCP", name: "", ...port }],
    endpoints: endpoints.map((text) => {
      const [, ip, nodeName, state] = /^(\S+)@(\S+) (\S+)$/.exec(text)!;
      const ready = state === "ready";
      return {
        addresses: [ip!],
        nodeName,
        conditions: {
          ready,
          serving: ready || state === "terminating",
          terminating: state === "terminating",
        },
      };
    }),
  };
}

function check(
  services: Service[],
  slices: EndpointSlice[],
  expected: Record<string, string[]>,
): void {
  const rules = planRules(services, slices, nodeInfo);
  assert.deepEqual(
    Object.fromEntries([...rules].map(([key, rule]) => [key, [...rule.backends]])),
    expected,
  );
}

test("only ready endpoints take connections", () => {
  check(
    [service("a", {})],
    [
      slice(
        "a",
        { port: 8080 },
        "10.1.0.1@w1 ready",
        "10.1.0.2@w2 notready",
        "10.1.0.3@w2 ready",
        "10.1.0.4@w2 terminating",
      ),
    ],
    { "TCP 10.96.0.5:80": ["10.1.0.1:8080", "10.1.0.3:8080"] },
  );
});

test("terminating endpoints that still serve are used if no endpoint is ready", () => {
  check(
    [service("a", {})],
    [slice("a", { port: 8080 }, "10.1.0.2@w2 notready", "10.1.0.4@w2 terminating")],
    {
      "TCP 10.96.0.5:80": ["10.1.0.4:8080"],
    },
  );
});

test("a port is left to a hostNetwork backend until that is ready", () => {
  const exporter = service("a", { ports: [{ port: 9100 }] });
  const backends = (port: number, own: string) => [
    slice("a", { port }, `172.30.0.21@w1 ${own}`, "172.30.0.22@w2 ready"),
  ];
  check([exporter], backends(9100, "notready"), { "TCP 10.96.0.5:9100": [] });
  check([exporter], backends(9100, "ready"), {
    "TCP 10.96.0.5:9100": ["172.30.0.21:9100", "172.30.0.22:9100"],
  });
  check([exporter], backends(9101, "notready"), { "TCP 10.96.0.5:9100": ["172.30.0.22:9101"] });
});

test("a node port listens on every address of the node", () => {
  check(
    [service("a", { type: "NodePort", ports: [{ port: 80, nodePort: 30001 }] })],
    [slice("a", { port: 1 }, "10.1.0.1@w1 ready")],
    {
      "TCP 10.96.0.5:80": ["10.1.0.1:1"],
      "TCP 127.0.0.1:30001": ["10.1.0.1:1"],
      "TCP 172.30.0.21:30001": ["10.1.0.1:1"],
    },
  );
});

test("traffic policies keep traffic on the node", () => {
  const ports = [{ port: 80, nodePort: 30001 }];
  const slices = [slice("a", { port: 1 }, "10.1.0.1@w1 ready", "10.1.0.2@w2 ready")];
  check([service("a", { type: "NodePort", ports, externalTrafficPolicy: "Local" })], slices, {
    "TCP 10.96.0.5:80": ["10.1.0.1:1", "10.1.0.2:1"],
    "TCP 127.0.0.1:30001": ["10.1.0.1:1"],
    "TCP 172.30.0.21:30001": ["10.1.0.1:1"],
  });
  check([service("a", { internalTrafficPolicy: "Local" })], slices, {
    "TCP 10.96.0.5:80": ["10.1.0.1:1"],
  });
});

test("with externalTrafficPolicy Local, pods and the node itself get the endpoints of all nodes", () => {
  const spec: Service["spec"] = {
    type: "NodePort",
    ports: [{ port: 80, nodePort: 30001 }],
    externalTrafficPolicy: "Local",
  };
  const planInside = (...endpoints: string[]) =>
    planRules([service("a", spec)], [slice("a", { port: 1 }, ...endpoints)], nodeInfo).get(
      "TCP 172.30.0.21:30001",
    )!.internal;
  const clients = ["10.244.0.0/16", "127.0.0.1/32", "172.30.0.21/32", "fd00::21/128"];
  assert.deepEqual(planInside("10.1.0.2@w2 ready"), { clients, backends: ["10.1.0.2:1"] });
  assert.deepEqual(planInside("10.1.0.1@w1 ready", "10.1.0.2@w2 ready"), {
    clients,
    backends: ["10.1.0.1:1", "10.1.0.2:1"],
  });
  assert.equal(
    planInside("10.1.0.1@w1 ready"),
    undefined,
    "all endpoints are here, so all clients get the same",
  );
});

test("the source IP is preserved for pods, and with externalTrafficPolicy Local for all clients", () => {
  const spec: Service["spec"] = { type: "NodePort", ports: [{ port: 80, nodePort: 30080 }] };
  const visible = (externalTrafficPolicy: string) =>
    [...planRules([service("a", { ...spec, externalTrafficPolicy })], [], nodeInfo)].map(
      ([, rule]) => rule.preserveSource,
    );
  const pods = ["10.244.0.0/16"];
  const all = ["0.0.0.0/0", "::/0"];
  assert.deepEqual(
    [visible("Cluster"), visible("Local")],
    [
      [pods, undefined, undefined],
      [pods, all, all],
    ],
  );
});

test("endpoints for this node come first, then those for its zone, if every ready endpoint has such a hint", () => {
  const hinted = (hints: Record<string, { node?: string; zone?: string }>) => {
    const built = slice(
      "a",
      { port: 1 },
      ...Object.keys(hints).map((ip) => `${ip}@w9 ready`),
      "10.1.0.9@w9 notready",
    );
    for (const endpoint of built.endpoints ?? []) {
      const { node, zone } = hints[endpoint.addresses[0]!] ?? {};
      endpoint.hints = {
        ...(node ? { forNodes: [{ name: node }] } : {}),
        ...(zone ? { forZones: [{ name: zone }] } : {}),
      };
    }
    return built;
  };

  const chosen = (
    hints: Record<string, { node?: string; zone?: string }>,
    zone?: string,
    spec: Service["spec"] = {},
  ) => {
    const [rule] = planRules([service("a", spec)], [hinted(hints)], {
      nodeName: "w1",
      nodePortAddresses: [],
      localAddresses: [],
      sharesPorts: false,
      podRanges: [],
      ...(zone ? { zone } : {}),
    }).values();
    return rule!.backends.map((backend) => backend.replace(":1", ""));
  };

  const here = { node: "w1", zone: "a" };
  const near = { node: "w2", zone: "a" };
  const far = { node: "w3", zone: "b" };
  const all = { "10.1.0.1": here, "10.1.0.2": near, "10.1.0.3": far };

  assert.deepEqual(chosen(all, "a"), ["10.1.0.1"]);
  assert.deepEqual(
    chosen({ "10.1.0.2": near, "10.1.0.3": far }, "a"),
    ["10.1.0.2"],
    "none for this node: its zone",
  );
  assert.deepEqual(
    chosen({ ...all, "10.1.0.3": { zone: "b" } }, "a"),
    ["10.1.0.1", "10.1.0.2"],
    "one endpoint names no node",
  );
  assert.deepEqual(
    chosen({ "10.1.0.1": here, "10.1.0.3": {} }, "a"),
    ["10.1.0.1", "10.1.0.3"],
    "one endpoint has no hint at all",
  );

  assert.deepEqual(
    chosen({ "10.1.0.2": near, "10.1.0.3": far }, "c"),
    ["10.1.0.2", "10.1.0.3"],
    "none for this zone",
  );
  assert.deepEqual(
    chosen({ "10.1.0.2": near, "10.1.0.3": far }),
    ["10.1.0.2", "10.1.0.3"],
    "this node has no zone",
  );
  assert.deepEqual(
    chosen(all, "a", { internalTrafficPolicy: "Local" }),
    [],
    "a Local traffic policy ignores hints",
  );
});

test("ports match by name and protocol", () => {
  const dns = service("dns", {
    ports: [
      { name: "dns", port: 53, protocol: "UDP" },
      { name: "dns-tcp", port: 53 },
    ],
  });
  const endpoints = "10.1.0.1@w1 ready";
  check(
    [dns],
    [
      slice("dns", { name: "dns", port: 5353, protocol: "UDP" }, endpoints),
      slice("dns", { name: "dns-tcp", port: 53 }, endpoints),
    ],
    {
      "UDP 10.96.0.5:53": ["10.1.0.1:5353"],
      "TCP 10.96.0.5:53": ["10.1.0.1:53"],
    },
  );
});

test("headless and ExternalName services and those of other proxies are ignored", () => {
  check(
    [
      service("a", { clusterIP: "None" }),
      service("b", { type: "ExternalName", clusterIP: "" }),
      service("c", {}, { "service.kubernetes.io/service-proxy-name": "other" }),
    ],
    [],
    {},
  );
});

test("endpoints with the label of headless services aren't used", () => {
  const own = slice("a", { port: 80 }, "10.1.0.1@w1 ready");
  const headless = slice("a", { port: 80 }, "10.1.0.2@w1 ready");
  headless.metadata.labels = { ...headless.metadata.labels, "service.kubernetes.io/headless": "" };
  check([service("a", {})], [own, headless], { "TCP 10.96.0.5:80": ["10.1.0.1:80"] });
});

test("a service without endpoints has a rule without backends", () => {
  check([service("a", {})], [], { "TCP 10.96.0.5:80": [] });
});

test("external IPs are served, except load balancer IPs with ipMode Proxy", () => {
  const balanced = service("a", {
    type: "LoadBalancer",
    externalIPs: ["9.9.9.9"],
    loadBalancerSourceRanges: ["10.0.0.0/8"],
  });
  balanced.status = {
    loadBalancer: {
      ingress: [
        { ip: "8.8.8.8", ipMode: "VIP" },
        { ip: "7.7.7.7", ipMode: "Proxy" },
      ],
    },
  };
  const rules = planRules([balanced], [], nodeInfo);
  assert.deepEqual([...rules.keys()], ["TCP 10.96.0.5:80", "TCP 9.9.9.9:80", "TCP 8.8.8.8:80"]);
  assert.deepEqual(
    [...rules.values()].map(({ sources }) => sources),
    [undefined, undefined, ["10.0.0.0/8"]],
  );
});

test("the label of headless services only counts on slices, and that of other proxies only on services", () => {
  const own = slice("a", { port: 80 }, "10.1.0.1@w1 ready");
  own.metadata.labels = {
    ...own.metadata.labels,
    "service.kubernetes.io/service-proxy-name": "other",
  };
  check([service("a", {}, { "service.kubernetes.io/headless": "" })], [own], {
    "TCP 10.96.0.5:80": ["10.1.0.1:80"],
  });
});

test("a terminating endpoint is serving by default", () => {
  const own = slice("a", { port: 80 }, "10.1.0.1@w1 terminating");
  own.endpoints![0]!.conditions = { ready: false, terminating: true };
  check([service("a", {})], [own], { "TCP 10.96.0.5:80": ["10.1.0.1:80"] });
});

test("a load balancer without node ports is served at its own address", () => {
  const balanced = service("a", { type: "LoadBalancer", allocateLoadBalancerNodePorts: false });
  balanced.status = { loadBalancer: { ingress: [{ ip: "8.8.8.8" }] } };
  check([balanced], [slice("a", { port: 1 }, "10.1.0.1@w2 ready")], {
    "TCP 10.96.0.5:80": ["10.1.0.1:1"],
    "TCP 8.8.8.8:80": ["10.1.0.1:1"],
  });
});

test("node ports and external addresses only get rules in the families of the service", () => {
  const keys = (...clusterIPs: string[]) => {
    const ports = [{ port: 80, nodePort: 30001 }];
    const built = service("a", {
      type: "LoadBalancer",
      clusterIP: clusterIPs[0]!,
      clusterIPs,
      ports,
      externalIPs: ["9.9.9.9", "fd09::9"],
    });
    built.status = { loadBalancer: { ingress: [{ ip: "8.8.8.8" }, { ip: "fd08::8" }] } };
    return [
      ...planRules([built], [], {
        ...nodeInfo,
        nodePortAddresses: ["172.30.0.21", "fd00::21"],
      }).keys(),
    ].sort();
  };
  const ipv4 = ["TCP 10.96.0.5:80", "TCP 172.30.0.21:30001", "TCP 8.8.8.8:80", "TCP 9.9.9.9:80"];
  const ipv6 = ["TCP [fd00::21]:30001", "TCP [fd08::8]:80", "TCP [fd09::9]:80", "TCP [fd96::5]:80"];
  assert.deepEqual(
    [keys("10.96.0.5"), keys("fd96::5"), keys("10.96.0.5", "fd96::5")],
    [ipv4, ipv6, [...ipv4, ...ipv6]],
  );
});

test("the rule of a UDP port names all endpoints that serve, wherever they are", () => {
  const dns = service("a", {
    ports: [{ port: 53, protocol: "UDP" }],
    internalTrafficPolicy: "Local",
  });
  const endpoints = [
    "10.1.0.1@w1 ready",
    "10.1.0.2@w1 terminating",
    "10.1.0.3@w1 notready",
    "10.1.0.4@w2 ready",
  ];
  const [rule] = planRules(
    [dns],
    [slice("a", { port: 53, protocol: "UDP" }, ...endpoints)],
    nodeInfo,
  ).values();
  assert.deepEqual(
    [rule!.backends, rule!.serving],
    [["10.1.0.1:53"], ["10.1.0.1:53", "10.1.0.2:53", "10.1.0.4:53"]],
  );
});
