import assert from "node:assert/strict";
import { test } from "node:test";
import {
  type ClusterEvent,
  type Entry,
  type Key,
  type RequestServed,
  type Table,
  traceRequest,
} from "./index.ts";

const request = (at: number, verb: string, name: string): RequestServed => ({
  type: "request",
  at,
  id: `id-${at}`,
  node: "cp1",
  user: "flotilla-flotilla",
  client: "kubectl",
  verb,
  resource: "deployments",
  namespace: "default",
  name,
  code: verb === "create" ? 201 : 200,
  durationMs: 8,
});
const member = {
  role: "leader",
  id: "a1",
  term: 2,
  last: 9,
  committed: 9,
  applied: 9,
  revision: 4,
  dbBytes: 100,
} as const;
const table: Table = new Map<Key, Entry>([
  ["member/cp2", member],
  [
    "pod/default/old",
    {
      node: "worker1",
      status: "Running",
      ready: true,
      restarts: 0,
      createdAt: 1,
      owner: "workload/default/Deployment/web",
    },
  ],
]);
const owner = "workload/default/Deployment/web";

test("a Deployment's request is followed to its pods and endpoints, and not to those of others", () => {
  const events: ClusterEvent[] = [
    request(1008, "create", "web"),
    { type: "pod-created", at: 1030, pod: "pod/default/web-1", owner },
    {
      type: "pod-created",
      at: 1031,
      pod: "pod/default/other-1",
      owner: "workload/default/Deployment/other",
    },
    { type: "pod-scheduled", at: 1040, pod: "pod/default/web-1", node: "worker2" },
    {
      type: "image-pulled",
      at: 1100,
      pod: "pod/default/web-1",
      message: "Container image is already present",
    },
    { type: "container-started", at: 1200, pod: "pod/default/web-1", container: "web" },
    { type: "pod-deleted", at: 1210, pod: "pod/default/old" },
    request(1250, "update", "web"),
    { type: "pod-created", at: 1260, pod: "pod/default/web-2", owner },
    { type: "pod-ready", at: 1300, pod: "pod/default/web-1" },
    {
      type: "endpoints-changed",
      at: 1310,
      service: "service/default/web",
      added: ["pod/default/web-1"],
      removed: [],
    },
  ];

  const { steps } = traceRequest(events[0] as RequestServed, events, table);
  assert.deepEqual(
    steps.map(({ at, what, subject, node }) => [at, what, subject, node].filter(Boolean).join(" ")),
    [
      "1000 received process/cp1/kube-apiserver cp1",
      "1008 written workload/default/Deployment/web cp2",
      "1030 created pod/default/web-1",
      "1040 scheduled pod/default/web-1 worker2",
      "1100 image-pulled pod/default/web-1",
      "1200 container-started pod/default/web-1",
      "1210 deleted pod/default/old",
      "1300 ready pod/default/web-1",
      "1310 endpoint service/default/web",
    ],
  );
});

test("a rejected request has no effects", () => {
  const rejected = { ...request(1008, "create", "web"), code: 403 };
  const events: ClusterEvent[] = [
    rejected,
    { type: "pod-created", at: 1030, pod: "pod/default/web-1", owner },
  ];
  assert.deepEqual(
    traceRequest(rejected, events, table).steps.map(({ what }) => what),
    ["received"],
  );
});
