import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { type TestContext, test } from "node:test";
import { Pods } from "@flotilla/api";
import { readConfiguration } from "../configuration/read.ts";
import { DEFAULT_PLUGINS } from "../plugins/index.ts";
import { setUp } from "../testing/harness.ts";
import { createExtender } from "./extender.ts";
import { connectExtender } from "./http.ts";

type Verbs = Record<string, (body: any) => unknown>;

const config = (extender: string) =>
  readConfiguration(
    `{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration, extenders: [${extender}]}`,
    DEFAULT_PLUGINS,
  );

/** Creates a cluster of three nodes whose scheduler has an extender that responds with `verbs`. */
async function withExtender(t: TestContext, extender: string, verbs: Verbs) {
  const { document, profiles } = config(`{urlPrefix: "http://extender", ${extender}}`);
  const queried: string[] = [];
  const post = async (verb: string, body: any) => {
    queried.push(`${verb} ${body.Pod?.metadata.name ?? body.PodName}`);
    return verbs[verb]!(body);
  };
  const s = setUp(t, {
    profiles,
    extenders: document.extenders!.map((each) => createExtender(each, post)),
  });
  for (const name of ["w1", "w2", "w3"]) s.node(name);
  await s.start();
  return { ...s, queried };
}

test("an extender can reject nodes and prefer others", async (t) => {
  const s = await withExtender(
    t,
    "filterVerb: filter, prioritizeVerb: rank, weight: 100, nodeCacheCapable: true",
    {
      filter: ({ NodeNames }) => ({
        NodeNames: NodeNames.filter((name: string) => name !== "w1"),
        FailedNodes: { w1: "too old" },
      }),
      rank: ({ NodeNames }) =>
        NodeNames.map((name: string) => ({ Host: name, Score: name === "w3" ? 10 : 0 })),
    },
  );
  for (const name of ["a", "b"]) await s.pod(name);
  await s.pass();
  assert.deepEqual(s.where(), { a: "w3", b: "w3" });
  assert.deepEqual(
    s.queried,
    ["filter a", "rank a", "filter b", "rank b"],
    "one pod after the other",
  );
});

test("the event shows an extender's reasons, and without the extender no pod is placed unless it is ignorable", async (t) => {
  const s = await withExtender(t, "filterVerb: filter", {
    filter: ({ Nodes }) => ({
      Nodes: { items: [] },
      FailedNodes: Object.fromEntries(Nodes.items.map((n: any) => [n.metadata.name, "no"])),
    }),
  });
  await s.pod("a");
  await s.pass();
  assert.match(s.events().at(-1)!, /^Warning FailedScheduling 0\/3 nodes are available: 3 no\./);
  const fail = () => {
    throw new Error("connection refused");
  };
  const strict = await withExtender(t, "filterVerb: filter", { filter: fail });
  await strict.pod("a");
  await strict.pass();
  assert.deepEqual(
    [strict.where(), strict.events()],
    [{ a: "" }, ["Warning FailedScheduling connection refused"]],
  );
  const lenient = await withExtender(t, "filterVerb: filter, ignorable: true", { filter: fail });
  await lenient.pod("a");
  await lenient.pass();
  assert.notEqual(lenient.where()["a"], "");
});

test("an extender only gets pods that request its resources, accounts for these itself, and binds the pods", async (t) => {
  const gpu = "example.com/gpu";
  const bound: string[] = [];
  const s = await withExtender(
    t,
    `bindVerb: bind, managedResources: [{name: ${gpu}, ignoredByScheduler: true}]`,
    {
      bind({ PodName, Node }) {
        bound.push(PodName);
        void s.api.createSubresource(
          Pods,
          PodName,
          "binding",
          { target: { name: Node } },
          { namespace: "default" },
        );
        return {};
      },
    },
  );

  await s.pod("plain");
  await s.pod("model", {
    containers: [
      { name: "c", image: "i", resources: { requests: { [gpu]: "1" }, limits: { [gpu]: "1" } } },
    ],
  });
  await s.pass();
  assert.ok(Object.values(s.where()).every((node) => node !== ""));
  assert.deepEqual(bound, ["model"]);
});

test("an extender can remove nodes from a preemption and choose other victims", async (t) => {
  const full = (name: string) => ({
    nodeName: name,
    priority: 1,
    containers: [{ name: "c", image: "i", resources: { requests: { cpu: "2" } } }],
  });
  let offered: Record<string, { Pods: { UID: string }[] }> = {};
  const s = await withExtender(t, "preemptVerb: preempt, nodeCacheCapable: true", {
    preempt: ({ NodeNameToMetaVictims }) => {
      offered = NodeNameToMetaVictims;
      const [given] = offered["w2"]!.Pods;
      const other = s.api
        .all(Pods)
        .find(({ metadata, spec }) => spec!.nodeName === "w2" && metadata.uid !== given!.UID)!;
      return { NodeNameToMetaVictims: { w2: { Pods: [{ UID: other.metadata.uid }] } } };
    },
  });

  for (const node of ["w1", "w2", "w3"]) {
    for (const one of ["a", "b"]) await s.pod(`${node}-${one}`, full(node));
  }
  await s.pass();

  await s.pod("boss", { ...full(""), nodeName: "", priority: 9 });
  await s.pass();

  assert.deepEqual(Object.keys(offered).sort(), ["w1", "w2", "w3"]);
  const terminating = s.api.all(Pods).filter(({ metadata }) => metadata.deletionTimestamp);
  assert.deepEqual(
    terminating.map(({ spec, metadata }) => [
      spec!.nodeName,
      metadata.uid === offered["w2"]!.Pods[0]!.UID,
    ]),
    [["w2", false]],
  );
});

test("over HTTP: path of the verb, JSON in both directions, errors and timeouts", async (t) => {
  const server = createServer((request, response) => {
    if (request.url === "/api/slow") return;
    if (request.url !== "/api/filter") return void response.writeHead(500).end();
    response.end(JSON.stringify({ NodeNames: [] }));
  }).listen(0, "127.0.0.1");
  t.after(() => server.close().closeAllConnections());
  await once(server, "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/api/`;
  const connect = (filterVerb: string, httpTimeout = "30s") =>
    connectExtender(
      config(`{urlPrefix: "${url}", filterVerb: ${filterVerb}, httpTimeout: ${httpTimeout}}`)
        .document.extenders![0]!,
      () => "",
    );
  const pod = { metadata: { name: "a" }, spec: { containers: [] } };
  assert.deepEqual(await connect("filter").filter!(pod, []), new Map());
  await assert.rejects(
    connect("broken").filter!(pod, []),
    /failed http:.*\/api\/broken with extender, code 500/,
  );
  await assert.rejects(connect("slow", "200ms").filter!(pod, []), /timeout|aborted/i);
});

test("a node that is added while an extender call is in flight is still considered", async (t) => {
  const reply = Promise.withResolvers<void>();
  const s = await withExtender(t, "filterVerb: filter, nodeCacheCapable: true", {
    filter: ({ NodeNames }) =>
      reply.promise.then(() => ({ NodeNames: NodeNames.filter((name: string) => name === "w4") })),
  });
  await s.pod("a");
  await s.pass();
  s.node("w4");
  await s.pass();
  reply.resolve();
  await s.pass(2_000);
  assert.deepEqual(s.where(), { a: "w4" });
});

test("if an extender fails to bind a pod, the scheduler only does it itself if the extender is ignorable", async (t) => {
  const verbs = { bind: () => ({ Error: "broken" }) };
  const strict = await withExtender(t, "bindVerb: bind", verbs);
  const lenient = await withExtender(t, "bindVerb: bind, ignorable: true", verbs);
  for (const s of [strict, lenient]) {
    await s.pod("a");
    await s.pass();
  }
  assert.deepEqual(
    [strict.where(), strict.events()],
    [{ a: "" }, ["Warning FailedScheduling broken"]],
  );
  assert.notEqual(lenient.where()["a"], "");
});
