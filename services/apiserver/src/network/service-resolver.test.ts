import assert from "node:assert/strict";
import { test } from "node:test";
import { seededRandom } from "@flotilla/base";
import { MemoryStore } from "../storage/testing/memory-store.ts";
import { createClusterIpResolver, createEndpointResolver } from "./service-resolver.ts";

const slice = (ready: boolean, address: string) => ({
  metadata: { name: `s-${address}`, namespace: "n", labels: { "kubernetes.io/service-name": "s" } },
  ports: [{ name: "https", port: 8443 }],
  endpoints: [{ addresses: [address], conditions: { ready } }],
});
const ports = [{ name: "https", port: 443, targetPort: 8443 }];
const clusterIP = "10.96.0.9";

const seed = (spec: object, ...slices: object[]) =>
  new MemoryStore()
    .seed("services", { metadata: { name: "s", namespace: "n" }, spec })
    .seed("endpointslices", ...slices);

/** Returns the address or the error, by default and with --enable-aggregator-routing. */
function resolve(store: MemoryStore, port = 443): string[] {
  const resolvers = [
    createClusterIpResolver(store),
    createEndpointResolver(store, seededRandom(1)),
  ];
  return resolvers.map((resolver) => {
    try {
      const address = resolver({ namespace: "n", name: "s", port });
      return `${address.host}:${address.port}`;
    } catch (error) {
      return (error as Error).message;
    }
  });
}

test("a Service is reached at its cluster IP, and only with aggregator routing at a ready pod", () => {
  const store = seed({ ports, clusterIP }, slice(false, "10.1"), slice(true, "10.2"));
  assert.deepEqual(resolve(store), ["10.96.0.9:443", "10.2:8443"]);
});

test("only aggregator routing notices that a Service has no ready pod", () => {
  assert.deepEqual(resolve(seed({ ports, clusterIP }, slice(false, "10.1"))), [
    "10.96.0.9:443",
    'no endpoints available for service "s"',
  ]);
});

test("a headless Service needs aggregator routing", () => {
  assert.deepEqual(resolve(seed({ ports, clusterIP: "None" }, slice(true, "10.2"))), [
    'cannot route to service with ClusterIP "None"',
    "10.2:8443",
  ]);
});

test("both treat missing Services, missing ports and external names alike", () => {
  const twice = (text: string) => [text, text];

  assert.deepEqual(resolve(new MemoryStore()), twice('service "s" not found'));
  assert.deepEqual(
    resolve(seed({ ports, clusterIP }), 80),
    twice('no service port 80 found for service "s"'),
  );
  assert.deepEqual(
    resolve(seed({ type: "ExternalName", externalName: "x.example" })),
    twice("x.example:443"),
  );
});
