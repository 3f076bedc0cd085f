import assert from "node:assert/strict";
import { test } from "node:test";
import {
  ConfigMaps,
  Events,
  Secrets,
  Services,
  type StatefulSet,
  StatefulSets,
} from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";
import { dashboardToken, getToken } from "./links.ts";
import { clusterRenderer } from "./plan/template.ts";
import { PROGRESS } from "./results/progress.ts";
import { classroom, KEY, NAMESPACE, startWithClassroom, TEMPLATE } from "./testing/classroom.ts";
import { Classrooms, LAST_USED } from "./types.ts";

const MINUTE_MS = 60_000;

test("a cluster starts when its student uses it, and is paused when idle", async () => {
  const c = startWithClassroom(classroom(["ana", "ben"]));
  await c.run(1000);
  assert.deepEqual(
    c.found().status?.clusters.map(({ student, phase }) => [student, phase]),
    [
      ["ana", "Paused"],
      ["ben", "Paused"],
    ],
  );

  const used = { metadata: { annotations: { [LAST_USED]: rfc3339(c.clock.now()) } } };
  await c.api.patch(
    StatefulSets,
    "math-ana",
    { type: "merge", body: used },
    { namespace: NAMESPACE },
  );
  await c.run(1000);
  assert.equal(c.sets().get("math-ana")!.spec!.replicas, 1);
  assert.equal(c.found().status!.clusters[0]!.phase, "Starting");

  await c.api.updateStatus(StatefulSets, {
    ...c.sets().get("math-ana")!,
    status: { replicas: 1, readyReplicas: 1 },
  } as StatefulSet);
  await c.run(1000);
  assert.equal(c.found().status!.running, 1);

  await c.run(31 * MINUTE_MS);
  assert.equal(c.sets().get("math-ana")!.spec!.replicas, 0);
  const messages = c.api.all(Events).map(({ message }) => message);
  assert.ok(messages.includes("Paused the cluster of ana: unused for 30m"), messages.join("\n"));
  c.stop.abort();
});

test("each cluster has its own token, derived from the key", async () => {
  const c = startWithClassroom(classroom(["ana", "ben"]));
  await c.run(1000);
  const tokens = c.api
    .all(Secrets)
    .map(
      (secret) =>
        (secret as any).stringData?.token ??
        Buffer.from(secret.data!["token"]!, "base64").toString(),
    );
  assert.deepEqual(tokens, [dashboardToken(KEY, "math-ana"), dashboardToken(KEY, "math-ben")]);
  assert.notEqual(tokens[0], tokens[1]);
  c.stop.abort();
});

test("a StatefulSet with another owner is not modified, and the status explains the conflict", async () => {
  const c = startWithClassroom(classroom(["ana", "ben"]));
  const foreign = clusterRenderer(
    TEMPLATE,
    KEY,
    classroom(["ana"]),
  )("ana").objects.find(({ kind }) => kind === "StatefulSet")!;
  const { ownerReferences: _, annotations: __, ...metadata } = foreign.metadata;
  c.api.seed(StatefulSets, { ...foreign, metadata } as StatefulSet);
  await c.run(2000);
  assert.equal(c.sets().get("math-ana")!.metadata.ownerReferences, undefined);
  const ready = c.found().status!.conditions.find(({ type }) => type === "Ready");
  assert.deepEqual([ready?.status, ready?.reason], ["False", "NameTaken"]);
  assert.ok(c.sets().has("math-ben"));
  c.stop.abort();
});

test("the status counts the labs of the classroom that a student has completed", async () => {
  const c = startWithClassroom(classroom(["ana"], { labs: ["1", "leader-election"] }));
  const rows = [
    { number: "01", name: "parts", done: 4, steps: 4 },
    { number: "02", name: "other", done: 2, steps: 2 },
    { number: "13", name: "leader-election", done: 1, steps: 3 },
  ];
  c.api.seed(ConfigMaps, {
    metadata: { name: "math-ana-results", namespace: NAMESPACE },
    data: { [PROGRESS]: JSON.stringify(rows) },
  });
  await c.run(1000);
  assert.equal(c.found().status!.clusters[0]!.labsDone, 1);
  c.stop.abort();
});

test("objects with another owner are neither overwritten nor deleted", async () => {
  const c = startWithClassroom(classroom(["ana", "ben"]));
  const at = { namespace: NAMESPACE };
  c.api.seed(Secrets, { metadata: { name: "math-ana", ...at }, data: { password: "eA==" } });
  // The template has no Service, so this one doesn't keep the cluster from being created.
  c.api.seed(Services, { metadata: { name: "math-ben", ...at }, spec: {} });
  const secret = await c.api.get(Secrets, "math-ana", at);

  await c.run(2000);
  assert.deepEqual([...c.sets().keys()], ["math-ben"]);
  assert.ok(
    c.api
      .all(Events)
      .some(({ message }) => message?.includes("the Secret math-ana already exists")),
  );

  await c.api.patch(
    Classrooms,
    "math",
    { type: "merge", body: { spec: { students: ["eva"] } } },
    at,
  );
  await c.run(2000);
  assert.deepEqual([...c.sets().keys()], ["math-eva"]);
  assert.deepEqual(await c.api.get(Secrets, "math-ana", at), secret);
  assert.equal(c.api.all(Services).length, 1);
  c.stop.abort();
});

test("a new link version replaces the token and the pod of that student only", async () => {
  const c = startWithClassroom(classroom(["ana", "ben"]));
  const tokens = () =>
    c.api
      .all(Secrets)
      .map((secret) => secret.stringData?.["token"] ?? atob(secret.data!["token"]!));
  const templates = () => [...c.sets().values()].map(({ spec }) => JSON.stringify(spec!.template));
  await c.run(1000);
  const before = [...tokens(), ...templates()];
  await c.api.patch(
    Classrooms,
    "math",
    { type: "merge", body: { spec: { linkVersions: { ana: 1 } } } },
    { namespace: NAMESPACE },
  );
  await c.run(1000);
  const changed = [...tokens(), ...templates()].map((value, i) => value !== before[i]);
  assert.deepEqual(changed, [true, false, true, false]);
  assert.equal(getToken(KEY, c.sets().get("math-ana")!), tokens()[0]);
  c.stop.abort();
});
