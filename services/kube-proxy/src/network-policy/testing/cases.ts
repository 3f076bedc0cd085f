import type { NetworkPolicy } from "@flotilla/api";
import type { Protocol } from "../policy.ts";

type Spec = NonNullable<NetworkPolicy["spec"]>;

/** One step of a case: what changes, and which connections are allowed afterwards. */
export interface Step {
  /** Policies by "namespace/name". They replace the policies of the step before. */
  policies: Record<string, Spec>;
  /** Labels to add, by "namespace/pod" or "namespace". */
  labels?: Record<string, Record<string, string>>;
  port: number;
  protocol?: Protocol;
  /** Exceptions from allow-all, such as "x/* > y/a no". Later ones win. */
  expect: string[];
}

/**
 * The cases of upstream's end-to-end tests for NetworkPolicy (test/e2e/network/netpol). The
 * namespaces x, y and z have the pods a, b and c each. Every pod serves the ports 80 and 81 with
 * TCP and UDP, by the names serve-80-tcp and so on. IP(x/a) stands for the address of a pod.
 * Connections of a pod to itself don't count.
 */
export const CASES: Record<string, Step[]> = {
  "default-deny-ingress": [
    { policies: { "x/deny": deny("Ingress") }, port: 80, expect: ["* > x/* no"] },
  ],
  "default-deny-ingress, UDP": [
    { policies: { "x/deny": deny("Ingress") }, port: 80, protocol: "UDP", expect: ["* > x/* no"] },
  ],
  "default-deny-all": [
    {
      policies: { "x/deny": deny("Ingress", "Egress") },
      port: 80,
      expect: ["* > x/* no", "x/* > * no"],
    },
  ],
  "from pods of the same namespace": [
    {
      policies: { "x/p": ingress(pod("a"), [{ podSelector: pod("b") }]) },
      port: 80,
      expect: ["* > x/a no", "x/b > x/a yes"],
    },
  ],
  "allowed for one target, denied for the others": [
    {
      policies: {
        "x/deny": deny("Ingress"),
        "x/allow": ingress(pod("a"), [{ podSelector: {}, namespaceSelector: {} }]),
      },
      port: 80,
      expect: ["* > x/* no", "* > x/a yes"],
    },
  ],
  "from pods in all namespaces": [
    { policies: { "x/p": ingress(pod("a"), [{ namespaceSelector: {} }]) }, port: 80, expect: [] },
  ],
  "only from another namespace": [
    {
      policies: { "x/p": ingress(pod("a"), [{ namespaceSelector: ns("y") }]) },
      port: 80,
      expect: ["x/* > x/a no", "z/* > x/a no"],
    },
  ],
  "podSelector with matchExpressions": [
    {
      policies: { "x/p": ingress(pod("a"), [{ podSelector: expression("pod", "In", "b") }]) },
      port: 80,
      expect: ["* > x/a no", "x/b > x/a yes"],
    },
  ],
  "namespaceSelector with matchExpressions": [
    {
      policies: { "x/p": ingress(pod("a"), [{ namespaceSelector: expression("ns", "In", "y") }]) },
      port: 80,
      expect: ["x/* > x/a no", "z/* > x/a no"],
    },
  ],
  "podSelector or namespaceSelector": [
    {
      policies: {
        "x/p": ingress(pod("a"), [
          { namespaceSelector: expression("ns", "NotIn", "x") },
          { podSelector: pod("b") },
        ]),
      },
      port: 80,
      expect: ["x/c > x/a no"],
    },
  ],
  "podSelector and namespaceSelector": [
    {
      policies: {
        "x/p": ingress(pod("a"), [
          { namespaceSelector: expression("ns", "NotIn", "x"), podSelector: pod("b") },
        ]),
      },
      port: 80,
      expect: ["* > x/a no", "y/b > x/a yes", "z/b > x/a yes"],
    },
  ],
  "several pods in several namespaces": [
    {
      policies: {
        "x/p": ingress(pod("a"), [
          {
            namespaceSelector: expression("ns", "NotIn", "x"),
            podSelector: expression("pod", "In", "b", "c"),
          },
        ]),
      },
      port: 80,
      expect: ["x/* > x/a no", "y/a > x/a no", "z/a > x/a no"],
    },
  ],
  "any of several podSelectors": [
    {
      policies: {
        "x/p": ingress(pod("a"), [{ podSelector: pod("b") }, { podSelector: pod("c") }]),
      },
      port: 80,
      expect: ["* > x/a no", "x/b > x/a yes", "x/c > x/a yes"],
    },
  ],
  "one pod of another namespace": [
    {
      policies: {
        "x/p": ingress(pod("a"), [{ namespaceSelector: ns("y"), podSelector: pod("a") }]),
      },
      port: 80,
      expect: ["* > x/a no", "y/a > x/a yes"],
    },
  ],
  "ports, and overlapping policies": [
    { policies: { "x/81": onPort(81) }, port: 81, expect: ["* > x/a no", "y/* > x/a yes"] },
    { policies: { "x/81": onPort(81) }, port: 80, expect: ["* > x/a no"] },
    {
      policies: { "x/81": onPort(81), "x/80": onPort(80) },
      port: 80,
      expect: ["* > x/a no", "y/* > x/a yes"],
    },
  ],
  "ports of UDP": [
    {
      policies: { "x/81": onPort(81, "UDP") },
      port: 81,
      protocol: "UDP",
      expect: ["* > x/a no", "y/* > x/a yes"],
    },
    { policies: { "x/81": onPort(81, "UDP") }, port: 81, expect: ["* > x/a no"] },
  ],
  "allow-all": [
    { policies: { "x/all": ingress({}) }, port: 80, expect: [] },
    { policies: { "x/all": ingress({}) }, port: 81, expect: [] },
  ],
  "ingress to a named port": [
    {
      policies: { "x/p": ingress({}, undefined, [{ port: "serve-81-tcp" }]) },
      port: 81,
      expect: [],
    },
    {
      policies: { "x/p": ingress({}, undefined, [{ port: "serve-81-tcp" }]) },
      port: 80,
      expect: ["* > x/* no"],
    },
  ],
  "ingress from a namespace to a named port": [
    {
      policies: { "x/p": onPort("serve-80-tcp") },
      port: 80,
      expect: ["* > x/a no", "y/* > x/a yes"],
    },
    { policies: { "x/p": onPort("serve-80-tcp") }, port: 81, expect: ["* > x/a no"] },
  ],
  "egress to a named port": [
    {
      policies: { "x/p": egress({}, undefined, [{ port: "serve-80-tcp" }]) },
      port: 80,
      expect: [],
    },
    {
      policies: { "x/p": egress({}, undefined, [{ port: "serve-80-tcp" }]) },
      port: 81,
      expect: ["x/* > * no"],
    },
  ],
  "an updated policy": [
    { policies: { "x/p": ingress({}) }, port: 81, expect: [] },
    { policies: { "x/p": deny("Ingress") }, port: 81, expect: ["* > x/* no"] },
  ],
  "updated labels of a namespace": [
    {
      policies: { "x/p": ingress(pod("a"), [{ namespaceSelector: labels("ns2", "updated") }]) },
      port: 80,
      expect: ["* > x/a no"],
    },
    {
      policies: { "x/p": ingress(pod("a"), [{ namespaceSelector: labels("ns2", "updated") }]) },
      labels: { y: { ns2: "updated" } },
      port: 80,
      expect: ["* > x/a no", "y/* > x/a yes"],
    },
  ],
  "updated labels of a client": [
    {
      policies: { "x/p": ingress(pod("a"), [{ podSelector: labels("pod2", "updated") }]) },
      port: 80,
      expect: ["* > x/a no"],
    },
    {
      policies: { "x/p": ingress(pod("a"), [{ podSelector: labels("pod2", "updated") }]) },
      labels: { "x/b": { pod2: "updated" } },
      port: 80,
      expect: ["* > x/a no", "x/b > x/a yes"],
    },
  ],
  "updated labels of a target": [
    {
      policies: { "x/p": { ...deny("Ingress"), podSelector: labels("target", "isolated") } },
      port: 80,
      expect: [],
    },
    {
      policies: { "x/p": { ...deny("Ingress"), podSelector: labels("target", "isolated") } },
      labels: { "x/a": { target: "isolated" } },
      port: 80,
      expect: ["* > x/a no"],
    },
  ],
  "nothing from other namespaces": [
    {
      policies: { "x/p": ingress({}, [{ podSelector: {} }]) },
      port: 80,
      expect: ["y/* > x/* no", "z/* > x/* no"],
    },
  ],
  "no egress from a pod": [
    {
      policies: { "x/p": { ...deny("Egress"), podSelector: pod("a") } },
      port: 80,
      expect: ["x/a > * no"],
    },
  ],
  "no egress from a namespace": [
    { policies: { "x/p": deny("Egress") }, port: 80, expect: ["x/* > * no"] },
  ],
  "ingress and egress in one policy": [80, 81].map((port) => ({
    policies: {
      "x/p": {
        ...ingress(pod("a"), [{ podSelector: pod("b") }]),
        egress: [{ ports: [{ port: 80 }] }],
        policyTypes: ["Ingress", "Egress"],
      },
    },
    port,
    expect: ["* > x/a no", ...(port === 81 ? ["x/a > * no"] : []), "x/b > x/a yes"],
  })),
  "denied by the client's egress although the server allows it": [
    {
      policies: {
        "x/p": egress(pod("a"), [{ namespaceSelector: ns("y"), podSelector: pod("a") }]),
        "y/a": ingress(pod("a"), [{ namespaceSelector: ns("x"), podSelector: pod("a") }]),
        "y/b": ingress(pod("b"), [{ namespaceSelector: ns("x"), podSelector: pod("a") }]),
      },
      port: 80,
      expect: ["x/a > * no", "* > y/a no", "x/a > y/a yes", "* > y/b no"],
    },
  ],
  "any port of one protocol": [
    {
      policies: { "x/p": ingress(pod("a"), undefined, [{ protocol: "TCP" }]) },
      port: 80,
      expect: [],
    },
    {
      policies: { "x/p": ingress(pod("a"), undefined, [{ protocol: "TCP" }]) },
      port: 80,
      protocol: "UDP",
      expect: ["* > x/a no"],
    },
  ],
  "an allow-all policy for ingress wins": [
    {
      policies: { "x/80": ingress({}, undefined, [{ port: 80 }]) },
      port: 81,
      expect: ["* > x/* no"],
    },
    {
      policies: { "x/80": ingress({}, undefined, [{ port: 80 }]), "x/all": ingress({}) },
      port: 81,
      expect: [],
    },
  ],
  "an allow-all policy for egress wins": [
    {
      policies: { "x/80": egress({}, undefined, [{ port: 80 }]) },
      port: 81,
      expect: ["x/* > * no"],
    },
    {
      policies: { "x/80": egress({}, undefined, [{ port: 80 }]), "x/all": egress({}) },
      port: 81,
      expect: [],
    },
  ],
  "a deleted policy": [
    {
      policies: { "x/deny": deny("Ingress", "Egress") },
      port: 80,
      expect: ["* > x/* no", "x/* > * no"],
    },
    { policies: {}, port: 80, expect: [] },
  ],
  "egress to an ipBlock": [
    {
      policies: { "x/p": egress(pod("a"), [{ ipBlock: { cidr: "IP(y/b)/32" } }]) },
      port: 80,
      expect: ["x/a > * no", "x/a > y/b yes"],
    },
  ],
  "an exception from an ipBlock, and an update that allows it": [
    {
      policies: {
        "x/p": egress(pod("a"), [{ ipBlock: { cidr: "0.0.0.0/4", except: ["IP(x/b)/32"] } }]),
      },
      port: 80,
      expect: ["x/a > x/b no"],
    },
    {
      policies: { "x/p": egress(pod("a"), [{ ipBlock: { cidr: "IP(x/b)/32" } }]) },
      port: 80,
      expect: ["x/a > * no", "x/a > x/b yes"],
    },
  ],
  "ingress and egress of one pod are independent": [
    { policies: { "x/out": egress(pod("a")) }, port: 80, expect: [] },
    {
      policies: {
        "x/out": egress(pod("a")),
        "x/in": { ...deny("Ingress"), podSelector: pod("a") },
      },
      port: 80,
      expect: ["* > x/a no"],
    },
  ],
  "SCTP isn't mistaken for TCP": [
    {
      policies: {
        "x/deny": deny("Ingress"),
        "x/p": ingress(pod("a"), undefined, [{ port: 81, protocol: "SCTP" }]),
      },
      port: 81,
      expect: ["* > x/* no"],
    },
    {
      policies: { "x/p": ingress(pod("a"), undefined, [{ port: 80, protocol: "SCTP" }]) },
      port: 81,
      expect: ["* > x/a no"],
    },
  ],
  "the label that every namespace has": [
    {
      policies: {
        "x/p": ingress(pod("a"), [
          { namespaceSelector: labels("kubernetes.io/metadata.name", "y") },
        ]),
      },
      port: 80,
      expect: ["x/* > x/a no", "z/* > x/a no"],
    },
    {
      policies: {
        "x/p": egress(pod("a"), [
          { namespaceSelector: expression("kubernetes.io/metadata.name", "NotIn", "y") },
        ]),
      },
      port: 80,
      expect: ["x/a > y/* no"],
    },
  ],
  "a range of ports": [
    {
      policies: { "x/p": ingress(pod("a"), undefined, [{ port: 70, endPort: 80 }]) },
      port: 80,
      expect: [],
    },
    {
      policies: { "x/p": ingress(pod("a"), undefined, [{ port: 70, endPort: 80 }]) },
      port: 81,
      expect: ["* > x/a no"],
    },
  ],
};

/** Whether a case expects that a connection is allowed. */
export function expectsAllowed({ expect }: Step, from: string, to: string): boolean {
  let allowed = true;
  const matches = (pattern: string, pod: string) =>
    pattern === "*" || pattern === pod || pattern === `${pod.split("/")[0]}/*`;
  for (const line of expect) {
    const [client, , server, verdict] = line.split(" ") as [string, string, string, string];
    if (matches(client, from) && matches(server, to)) allowed = verdict === "yes";
  }
  return allowed;
}

function labels(key: string, value: string) {
  return { matchLabels: { [key]: value } };
}
function pod(name: string) {
  return labels("pod", name);
}
function ns(name: string) {
  return labels("ns", name);
}
function expression(key: string, operator: string, ...values: string[]) {
  return { matchExpressions: [{ key, operator, values }] };
}
function deny(...policyTypes: string[]): Spec {
  return { podSelector: {}, policyTypes };
}
function ingress(podSelector: Spec["podSelector"], from?: object[], ports?: object[]): Spec {
  return {
    podSelector,
    policyTypes: ["Ingress"],
    ingress: [{ ...(from ? { from } : {}), ...(ports ? { ports } : {}) }],
  } as Spec;
}
function egress(podSelector: Spec["podSelector"], to?: object[], ports?: object[]): Spec {
  return {
    podSelector,
    policyTypes: ["Egress"],
    egress: [{ ...(to ? { to } : {}), ...(ports ? { ports } : {}) }],
  } as Spec;
}
function onPort(port: number | string, protocol = "TCP"): Spec {
  return ingress(pod("a"), [{ namespaceSelector: ns("y") }], [{ port, protocol }]);
}
