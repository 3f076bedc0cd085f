import assert from "node:assert/strict";
import { test } from "node:test";
import { compile, rulesAllow } from "./compile.ts";
import type { PodInfo, PolicyInputs } from "./inputs.ts";
import { PolicyModel } from "./model.ts";
import { parsePolicy } from "./policy.ts";
import { CASES, expectsAllowed, type Step } from "./testing/cases.ts";

const NAMES = ["x", "y", "z"].flatMap((ns) => ["a", "b", "c"].map((pod) => `${ns}/${pod}`));
const NODES = ["n1", "n2"];
const getPodAddress = (name: string) =>
  `10.244.${1 + (NAMES.indexOf(name) % 2)}.${10 + NAMES.indexOf(name)}`;

function buildInputs({ policies, labels = {} }: Step): PolicyInputs {
  const pods: PodInfo[] = NAMES.map((name, i) => {
    const [namespace, pod] = name.split("/") as [string, string];
    const ports = [80, 81].flatMap((port) =>
      (["TCP", "UDP"] as const).map((protocol) => ({
        name: `serve-${port}-${protocol.toLowerCase()}`,
        protocol,
        port,
      })),
    );
    return {
      namespace,
      labels: { pod, ...labels[name] },
      node: NODES[i % 2]!,
      ips: [getPodAddress(name)],
      ports,
    };
  });

  const namespaces = new Map(
    ["x", "y", "z"].map((ns) => [ns, { ns, "kubernetes.io/metadata.name": ns, ...labels[ns] }]),
  );
  const text = JSON.stringify(policies).replace(/IP\(([^)]+)\)/g, (_, name) => getPodAddress(name));
  const parsed = Object.entries(JSON.parse(text)).map(([key, spec]) => {
    const [namespace, name] = key.split("/") as [string, string];
    return parsePolicy({
      metadata: { namespace, name },
      spec: spec as NonNullable<Parameters<typeof parsePolicy>[0]["spec"]>,
    });
  });
  return { policies: parsed, pods, namespaces };
}

for (const [name, steps] of Object.entries(CASES)) {
  test(name, () => {
    for (const [index, step] of steps.entries()) {
      const inputs = buildInputs(step);
      const model = new PolicyModel(inputs);
      const compiled = new Map(
        NODES.map((node) => [node, compile(inputs, { node, nodes: [], services: [] })]),
      );
      const getNode = (ip: string) => compiled.get(model.podAt(ip)!.node)!;

      for (const from of NAMES) {
        for (const to of NAMES) {
          if (from === to) continue;
          const connection = {
            client: getPodAddress(from),
            server: getPodAddress(to),
            protocol: step.protocol ?? "TCP",
            port: step.port,
          } as const;
          const what = `step ${index}: ${from} > ${to}`;
          assert.equal(
            model.allows("egress", connection) && model.allows("ingress", connection),
            expectsAllowed(step, from, to),
            what,
          );

          const kernel =
            rulesAllow(getNode(connection.client), "egress", connection) &&
            rulesAllow(getNode(connection.server), "ingress", connection);
          assert.equal(kernel, expectsAllowed(step, from, to), `${what}, by the nodes' rules`);
        }
      }
    }
  });
}
