import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { test } from "node:test";
import type { NetworkPolicy } from "@flotilla/api";
import { type Random, randomInt, seededRandom } from "@flotilla/base";
import { change, replaceAll } from "../nft/script.ts";
import { type Compiled, compile, rulesAllow } from "./compile.ts";
import type { PodInfo, PolicyInputs } from "./inputs.ts";
import { type Connection, PolicyModel } from "./model.ts";
import { render } from "./nft.ts";
import { parsePolicy } from "./policy.ts";
import type { ServiceAddress } from "./services.ts";

const PROTOCOLS = ["TCP", "UDP", "SCTP"] as const;
const OUTSIDE = ["192.0.2.1", "192.0.2.200", "8.8.8.8"];
const BRIDGES = ["cni0"];

/**
 * Generates random policies, pods and Services from a few labels, ports and CIDRs, so that many of
 * them overlap.
 */
function randomInputs(random: Random): { inputs: PolicyInputs; services: ServiceAddress[] } {
  const pick = <T>(list: readonly T[]): T => list[randomInt(random, list.length)]!;
  const some = <T>(max: number, make: () => T): T[] =>
    Array.from({ length: randomInt(random, max + 1) }, make);
  const maybe = <K extends string, V>(key: K, make: () => V) =>
    random.next() < 0.5 ? { [key]: make() } : {};

  const selector = () =>
    pick([
      {},
      { matchLabels: { k: pick(["1", "2"]) } },
      { matchExpressions: [{ key: "k", operator: "NotIn", values: ["1"] }] },
    ]);
  const range = () =>
    pick([
      "10.244.0.0/16",
      "10.244.1.0/24",
      "10.244.1.4/30",
      "192.0.2.0/24",
      "0.0.0.0/0",
      "fd00::/8",
      "::/0",
    ]);
  const peer = () =>
    random.next() < 0.3
      ? { ipBlock: { cidr: range(), except: some(2, range) } }
      : { podSelector: selector(), ...maybe("namespaceSelector", selector) };
  const port = () => ({
    ...maybe("protocol", () => pick(PROTOCOLS)),
    ...maybe("port", () => pick<number | string>([80, 81, "web", "other"])),
  });
  const ranged = () => (random.next() < 0.2 ? { port: 80, endPort: 90 } : port());

  const policies = some(6, () => {
    const spec = {
      podSelector: selector(),
      policyTypes: pick([["Ingress"], ["Egress"], ["Ingress", "Egress"]]),
      ingress: some(2, () => ({
        ...maybe("from", () => some(3, peer)),
        ...maybe("ports", () => some(2, ranged)),
      })),
      egress: some(2, () => ({
        ...maybe("to", () => some(3, peer)),
        ...maybe("ports", () => some(2, ranged)),
      })),
    };
    return parsePolicy({
      metadata: { namespace: pick(["x", "y"]), name: "p" },
      spec,
    } as unknown as NetworkPolicy);
  });

  const pods: PodInfo[] = Array.from({ length: 8 }, (_, i) => ({
    namespace: pick(["x", "y"]),
    labels: { k: pick(["1", "2", "3"]) },
    node: `n${1 + (i % 2)}`,
    ips: [`10.244.${1 + (i % 2)}.${i + 2}`, `fd00:244:0:${1 + (i % 2)}::${i + 2}`],
    ports: some(2, () => ({
      name: pick(["web", "other"]),
      protocol: pick(PROTOCOLS),
      port: pick([80, 81, 85]),
    })),
  }));
  const services = some(5, () => ({
    protocol: pick(["TCP", "UDP"] as const),
    address: `10.96.0.${randomInt(random, 250)}`,
    port: 80,
    backends: some(3, () => ({ ip: pick(pods).ips[0]!, port: pick([80, 81]) })),
  }));
  const namespaces = new Map(["x", "y"].map((name) => [name, { k: pick(["1", "2"]) }]));
  return { inputs: { policies, pods, namespaces }, services };
}

test("the compiled rules agree with the model for random policies", () => {
  for (let seed = 1; seed <= 100; seed++) {
    const { inputs, services } = randomInputs(seededRandom(seed));
    const model = new PolicyModel(inputs);

    for (const node of ["n1", "n2"]) {
      const compiled = compile(inputs, { node, nodes: [], services });
      const localIps = inputs.pods.filter((pod) => pod.node === node).map((pod) => pod.ips[0]!);
      const others = [...inputs.pods.map((pod) => pod.ips[0]!), ...OUTSIDE];

      for (const local of localIps) {
        for (const remote of others) {
          for (const protocol of PROTOCOLS) {
            for (const port of [80, 81, 85]) {
              const into: Connection = { client: remote, server: local, protocol, port };
              const out: Connection = { client: local, server: remote, protocol, port };
              assert.equal(
                rulesAllow(compiled, "ingress", into),
                model.allows("ingress", into),
                `seed ${seed}: ${JSON.stringify(into)}`,
              );
              assert.equal(
                rulesAllow(compiled, "egress", out),
                model.allows("egress", out),
                `seed ${seed}: ${JSON.stringify(out)}`,
              );
            }
          }
        }
      }
    }
  }
});

/** Whether the rules for Services let a client through, as the kernel checks them. */
function admits(
  { services, grants, egress }: Compiled,
  client: string,
  { address, protocol, port }: ServiceAddress,
): boolean {
  const key = `${address} ${protocol} ${port}`;
  if (services.hairpin.has(`${client} ${key}`)) return true;
  if (services.forbidden.get(egress.get(client) ?? "")?.has(key)) return false;
  const clients = services.clients.get(services.ingress.get(key) ?? "");
  const grant = { protocol: undefined, ports: undefined, servers: undefined };
  return (
    !clients ||
    clients.some((others) =>
      grants.covers({ ...grant, others }, client, { ip: client, protocol, port }),
    )
  );
}

test("a client is blocked from a Service if and only if all endpoints deny it", () => {
  let refused = 0;

  for (let seed = 1; seed <= 100; seed++) {
    const { inputs, services } = randomInputs(seededRandom(seed));
    // Two Services can't share an address and port.
    const distinct = services.filter(
      (s, i) => s.backends.length > 0 && services.findIndex((t) => t.address === s.address) === i,
    );
    const model = new PolicyModel(inputs);
    const compiled = compile(inputs, { node: "n1", nodes: [], services: distinct });

    for (const client of [
      ...inputs.pods.filter((pod) => pod.node === "n1").map((pod) => pod.ips[0]!),
      ...OUTSIDE,
    ]) {
      for (const service of distinct) {
        const connections = service.backends.map(({ ip, port }) => ({
          client,
          server: ip,
          protocol: service.protocol,
          port,
        }));
        const some = (direction: "ingress" | "egress") =>
          connections.some((connection) => model.allows(direction, connection));
        const expected = some("ingress") && some("egress");
        if (!expected) refused++;
        assert.equal(
          admits(compiled, client, service),
          expected,
          `seed ${seed}: ${client} > ${JSON.stringify(service)}`,
        );
      }
    }
  }

  assert.ok(refused > 30, `only ${refused} connections were refused`);
});

const nft = (script: string) =>
  spawnSync("unshare", ["--user", "--map-root-user", "--net", "nft", "-f", "-"], {
    input: script,
    encoding: "utf8",
  });
const skipReason = nft("table ip t { }").status === 0 ? false : "needs nft and user namespaces";

test("the kernel accepts the rules of random policies, and changes from one to the next", {
  skip: skipReason,
}, () => {
  for (let seed = 1; seed <= 10; seed++) {
    const rules = [0, 1, 2].map((i) => {
      const { inputs, services } = randomInputs(seededRandom(seed * 10 + i));
      return render(
        compile(inputs, { node: "n1", nodes: ["172.30.0.21", "fd00:172::21"], services }),
        [],
        ["IPv4", "IPv6"],
      );
    });
    const script = [
      replaceAll(rules[0]!),
      change(rules[0], rules[1]!),
      change(rules[1], rules[2]!),
    ].join("\n");
    const { status, stderr } = nft(script);
    assert.equal(status, 0, `seed ${seed}: ${stderr.slice(0, 500)}`);
  }
});

test("pods' IPv6 addresses are isolated like their IPv4 addresses, unless the node has no IPv6", () => {
  const policy = parsePolicy({
    metadata: { namespace: "x", name: "p" },
    spec: { podSelector: {}, policyTypes: ["Ingress"] },
  });
  const pods: PodInfo[] = [
    { namespace: "x", labels: {}, node: "n1", ips: ["10.244.1.2", "fd00::2"], ports: [] },
  ];
  const compiled = compile(
    { policies: [policy], pods, namespaces: new Map([["x", {}]]) },
    { node: "n1", nodes: [], services: [] },
  );
  const dual = render(compiled, BRIDGES, ["IPv4", "IPv6"]);
  assert.deepEqual(
    [...dual.sets.get("ip6 ingress")!.elements],
    [[...dual.sets.get("ip ingress")!.elements][0]!.replace("10.244.1.2", "fd00::2")],
  );
  assert.deepEqual([...render(compiled, BRIDGES).chains.keys()], ["ip"]);
});

test("a new pod changes only elements of sets", () => {
  const policy = {
    podSelector: {},
    policyTypes: ["Ingress"],
    ingress: [{ from: [{ podSelector: {} }] }],
  };
  const parsed = [parsePolicy({ metadata: { namespace: "x", name: "p" }, spec: policy })];
  const pod = (ip: string): PodInfo => ({
    namespace: "x",
    labels: {},
    node: "n1",
    ips: [ip],
    ports: [],
  });
  const rules = (...ips: string[]) =>
    render(
      compile(
        { policies: parsed, pods: ips.map(pod), namespaces: new Map([["x", {}]]) },
        { node: "n1", nodes: [], services: [] },
      ),
      BRIDGES,
    );

  const script = change(rules("10.244.1.2", "10.244.1.3"), rules("10.244.1.2", "10.244.1.4"))!;
  assert.match(script, /^(delete|add) element ip flotilla-policy pods_\w+ \{ 10\.244\.1\.3 \}$/m);
  assert.doesNotMatch(script, /chain|10\.244\.1\.2/);
  assert.equal(change(rules("10.244.1.2"), rules("10.244.1.2")), undefined);
});
