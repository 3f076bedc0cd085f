import assert from "node:assert/strict";
import { test } from "node:test";
import type { Entry, Key, Table } from "@flotilla/recording";
import { getUrls, servedIn } from "./addresses.ts";

const service = (...hosts: string[]): Entry => ({
  type: "ClusterIP",
  address: "",
  endpoints: [],
  hosts,
});
const cluster = (servicesPort?: number): [Key, Entry] => [
  "cluster/flotilla",
  {
    name: "flotilla",
    state: "running",
    server: "",
    failover: "default",
    unknown: [],
    ...(servicesPort && { servicesPort }),
  },
];
const entries: [Key, Entry][] = [
  [
    "service/default/web",
    service("web.default.svc.localhost", "metrics.web.default.svc.localhost"),
  ],
  ["service/default/db", service()],
  ["service/default/kubernetes", service("kubernetes.default.svc.localhost")],
  ["service/kube-system/ingress", service("ingress.kube-system.svc.localhost")],
  ["ingress/default/web", { hosts: ["web.localhost", "api.localhost"] }],
];

test("user Services and Ingresses get URLs on the cluster's proxy port", () => {
  const table: Table = new Map([cluster(7081), ...entries]);
  assert.deepEqual(servedIn(table), [
    { key: "ingress/default/web", url: "http://web.localhost:7081/" },
    { key: "ingress/default/web", url: "http://api.localhost:7081/" },
    { key: "service/default/web", url: "http://web.default.svc.localhost:7081/" },
  ]);
  assert.deepEqual(getUrls("service/kube-system/ingress", table), [
    "http://ingress.kube-system.svc.localhost:7081/",
  ]);
});

test("a stopped cluster and old recordings have no URLs", () => {
  assert.deepEqual(servedIn(new Map([cluster(), ...entries])), []);
  assert.deepEqual(
    getUrls(
      "service/default/web",
      new Map([["service/default/web", { type: "", address: "", endpoints: [] }]]),
    ),
    [],
  );
});
