// Field managers that use different versions of a kind. Upstream returns the same responses, unless
// a test notes otherwise.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { eventually } from "@flotilla/testing";
import { Caller } from "./caller.ts";
import { Harness } from "./harness.ts";
import { HookServer } from "./hook-server.ts";

const harness = new Harness();
const hooks = new HookServer();
let admin: Caller;
const APPLY = "application/apply-patch+yaml";

/** The names of the same fields in each version. Objects are stored as v1. */
const NAMES = { v1: ["size", "chroma", "box"], v2: ["replicas", "color", "crate"] } as const;
type Version = keyof typeof NAMES;

function createVersion(name: Version, served = true, box: object = {}) {
  const [number, text, object] = NAMES[name];
  const properties = {
    [number]: { type: "integer" },
    [text]: { type: "string" },
    [object]: { type: "object", additionalProperties: { type: "string" }, ...box },
  };
  const part = { type: "object", properties };
  const subresources = {
    status: {},
    scale: { specReplicasPath: `.spec.${number}`, statusReplicasPath: `.status.${number}` },
  };
  const schema = { openAPIV3Schema: { type: "object", properties: { spec: part, status: part } } };
  return { name, served, storage: name === "v1", subresources, schema };
}

function convert({ objects, desiredAPIVersion: apiVersion }: any): object {
  const [from, to]: (readonly string[])[] = apiVersion.endsWith("/v2")
    ? [NAMES.v1, NAMES.v2]
    : [NAMES.v2, NAMES.v1];
  const renamed = (part?: object) =>
    part &&
    Object.fromEntries(Object.entries(part).map(([name, is]) => [to![from!.indexOf(name)], is]));
  const convertedObjects = objects.map((one: any) => ({
    ...one,
    apiVersion,
    spec: renamed(one.spec),
    status: renamed(one.status),
  }));
  return { result: { status: "Success" }, convertedObjects };
}

/**
 * Writes the CRD and waits until the server uses it, which is when its short name appears in
 * discovery.
 */
async function define(shortName: string, versions: object[]): Promise<void> {
  const webhook = {
    clientConfig: hooks.clientConfig(harness, "/convert"),
    conversionReviewVersions: ["v1"],
  };
  const names = { plural: "widgets", kind: "Widget", shortNames: [shortName] };
  const spec = {
    group: "example.com",
    scope: "Namespaced",
    names,
    versions,
    conversion: { strategy: "Webhook", webhook },
  };
  const crd = createClient(
    "apiextensions.k8s.io/v1",
    "CustomResourceDefinition",
    "customresourcedefinitions/widgets.example.com",
  );
  const written = await crd.apply("test", { spec });
  assert.ok(written.status < 300, written.text);
  await eventually("the definition is used", async () =>
    (await admin.request("/apis/example.com/v1")).text.includes(`"${shortName}"`),
  );
}

function createClient(apiVersion: string, kind: string, rest: string) {
  const path = `/${apiVersion === "v1" ? "api" : "apis"}/${apiVersion}/${rest}`;
  const metadata = { name: rest.split("/").at(-1) };
  return {
    get: () => admin.request(path),
    /** @param manager may be followed by further parameters */
    apply: (manager: string, fields: object, subresource = "") =>
      admin.request(`${path}${subresource}?fieldManager=${manager}`, {
        method: "PATCH",
        headers: { "content-type": APPLY },
        body: JSON.stringify({ apiVersion, kind, metadata, ...fields }),
      }),
    merge: (manager: string, fields: object, subresource = "") =>
      admin.merge(`${path}${subresource}?fieldManager=${manager}`, fields),
  };
}

function widget(name: string) {
  const inVersion = (version: Version) =>
    createClient(`example.com/${version}`, "Widget", `namespaces/default/widgets/${name}`);
  return { v1: inVersion("v1"), v2: inVersion("v2") };
}

/** Returns the members of the spec or the status that each manager owns. */
function owners({ json }: { json: any }, part = "spec"): Record<string, string> {
  const names = (fields: object = {}) =>
    Object.keys(fields).map((element) => element.replace("f:", ""));
  return Object.fromEntries(
    (json.metadata.managedFields ?? []).map((one: any) => [
      one.manager,
      names(one.fieldsV1[`f:${part}`]).join(),
    ]),
  );
}

before(async () => {
  await harness.start(1);
  admin = Caller.admin(harness);
  await hooks.start(harness);
  hooks.handlers.set("/convert", convert);
  await define("both", [createVersion("v1"), createVersion("v2")]);
});
after(() => {
  hooks.stop();
  harness.stop();
});

test("a field has the same owners under each of its names", async () => {
  const { v1, v2 } = widget("conflict");
  await v1.apply("a", { spec: { size: 1, chroma: "red", box: { x: "1" } } });
  const refused = await v2.apply("b", { spec: { replicas: 2 } });
  assert.equal(refused.json.message, 'Apply failed with 1 conflict: conflict with "a": .spec.size');
  assert.deepEqual(owners(await v2.apply("b&force=true", { spec: { replicas: 2 } })), {
    a: "box,chroma",
    b: "replicas",
  });
  assert.deepEqual(owners(await v2.merge("c", { spec: { color: "blue", crate: null } })), {
    b: "replicas",
    c: "color",
  });
});

test("an apply removes what it omits, unless a manager of another version owns it", async () => {
  const { v1, v2 } = widget("prune");
  await v1.apply("a", { spec: { size: 1, chroma: "red", box: { x: "1", y: "2" } } });
  await v2.apply("b", { spec: { color: "red", crate: { x: "1" } } });
  assert.deepEqual((await v1.apply("a", { spec: { size: 1 } })).json.spec, {
    size: 1,
    chroma: "red",
    box: { x: "1" },
  });
  // This manager applied v2 last time.
  assert.deepEqual((await v1.apply("b", { spec: { chroma: "red" } })).json.spec, {
    size: 1,
    chroma: "red",
  });
});

test("the status and scale subresources respect owners in other versions", async () => {
  const { v1, v2 } = widget("subresources");
  await v1.apply("a", { spec: { size: 1, chroma: "red" } });
  await v1.apply("s", { status: { size: 1, chroma: "red" } }, "/status");
  assert.equal((await v2.apply("t", { status: { replicas: 2 } }, "/status")).status, 409);
  assert.deepEqual(owners(await v2.merge("t", { status: { replicas: 2 } }, "/status"), "status"), {
    a: "",
    s: "chroma",
    t: "replicas",
  });
  // Upstream reports a conflict here, although this request can't change the status.
  assert.equal(
    (await v1.apply("a", { spec: { size: 1, chroma: "red" }, status: { size: 7 } })).status,
    200,
  );
  await v2.merge("k", { spec: { replicas: 3 } }, "/scale");
  assert.deepEqual(owners(await v1.get()), { a: "chroma", s: "", t: "", k: "replicas" });
});

test("the webhook isn't called while all managers use the storage version", async () => {
  const { v1 } = widget("alone");
  const callsBefore = hooks.received.length;
  await v1.apply("a", { spec: { size: 1, chroma: "red" } });
  await v1.apply("a", { spec: { size: 1 } });
  await v1.merge("b", { spec: { size: 2 } });
  assert.equal(hooks.received.length, callsBefore);
});

test("while the webhook fails, an apply is rejected, and an update succeeds without managers", async (context) => {
  const { v1, v2 } = widget("failure");
  await v2.apply("b", { spec: { replicas: 1 } });
  hooks.handlers.set("/convert", () => ({ result: { status: "Failure", message: "no way" } }));
  context.after(() => hooks.handlers.set("/convert", convert));
  const refused = await v1.apply("a", { spec: { chroma: "red" } });
  assert.deepEqual(
    [refused.status, refused.json.message],
    [500, "conversion webhook for example.com/v1, Kind=Widget failed: no way"],
  );
  const updated = await v1.merge("a", { spec: { chroma: "red" } });
  assert.deepEqual([updated.json.spec, owners(updated)], [{ size: 1, chroma: "red" }, {}]);
});

test("the target of an autoscaler in v1 is one of its metrics in v2", async () => {
  const inVersion = (version: string) =>
    createClient(
      `autoscaling/${version}`,
      "HorizontalPodAutoscaler",
      "namespaces/default/horizontalpodautoscalers/web",
    );
  const v1 = inVersion("v1");
  const v2 = inVersion("v2");
  const spec = {
    scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "web" },
    maxReplicas: 5,
  };

  await v1.apply("a", { spec: { ...spec, minReplicas: 2, targetCPUUtilizationPercentage: 50 } });

  const metrics = [
    {
      type: "Resource",
      resource: { name: "cpu", target: { type: "Utilization", averageUtilization: 60 } },
    },
  ];
  assert.match(
    (await v2.apply("b", { spec: { metrics } })).json.message,
    /conflict with "a": .spec.targetCPUUtilizationPercentage$/,
  );

  await v2.merge("b", { spec: { metrics } });
  assert.deepEqual((await v1.apply("a", { spec })).json.spec, {
    ...spec,
    minReplicas: 1,
    targetCPUUtilizationPercentage: 60,
  });
});

test("a write through one group of events removes the managers of the other", async () => {
  const inGroup = (apiVersion: string) =>
    createClient(apiVersion, "Event", "namespaces/default/events/started");
  await inGroup("v1").apply("a", {
    involvedObject: { kind: "Pod", name: "p", namespace: "default" },
    message: "m",
  });
  assert.deepEqual(
    Object.keys(owners(await inGroup("events.k8s.io/v1").apply("b", { note: "m" }))),
    ["b"],
  );
});

test("when an object becomes atomic, the owners of its fields own the entire object", async () => {
  const { v1 } = widget("atomic");
  await v1.apply("a", { spec: { size: 1, box: { x: "1" } } });
  await define("atomic", [
    createVersion("v1", true, { "x-kubernetes-map-type": "atomic" }),
    createVersion("v2"),
  ]);
  assert.match(
    (await v1.apply("b", { spec: { box: { y: "2" } } })).json.message,
    /conflict with "a": .spec.box$/,
  );
  assert.deepEqual(owners(await v1.merge("b", { spec: { box: { y: "2" } } })), {
    a: "size",
    b: "box",
  });
});

test("managers keep their fields while their version isn't served, and lose them when it is removed", async () => {
  const { v1, v2 } = widget("retired");
  await v2.apply("b", { spec: { replicas: 1 } });
  await v1.apply("a", { spec: { chroma: "red" } });
  await define("unserved", [createVersion("v1"), createVersion("v2", false)]);
  assert.match(
    (await v1.apply("c", { spec: { size: 2 } })).json.message,
    /conflict with "b": .spec.replicas$/,
  );
  await define("removed", [createVersion("v1")]);
  // Upstream rejects every apply from now on, until an update has removed all managers.
  assert.deepEqual(owners(await v1.apply("c", { spec: { size: 2 } })), { a: "chroma", c: "size" });
});
