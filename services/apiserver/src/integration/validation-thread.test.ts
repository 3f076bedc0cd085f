import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { builtinDefinitions, customDefinitions } from "@flotilla/api";
import { compileRules } from "../extensions/rules.ts";
import { withRuleChecks } from "../extensions/schema-check.ts";
import { apiFixture } from "../registry/testing/api.ts";
import { ValidationThread } from "../registry/validation/thread.ts";

const CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
const THINGS = "/apis/example.com/v1/things";
const MERGE = "application/merge-patch+json";

const createCrd = (spec: object) => ({
  metadata: { name: "things.example.com" },
  spec: {
    group: "example.com",
    scope: "Cluster",
    names: { plural: "things", kind: "Thing" },
    versions: [
      {
        name: "v1",
        served: true,
        storage: true,
        schema: { openAPIV3Schema: { type: "object", properties: { spec } } },
      },
    ],
  },
});
const createThing = (name: string, spec: unknown) => ({
  apiVersion: "example.com/v1",
  kind: "Thing",
  metadata: { name },
  spec,
});

/** Starts a server with a validation thread. With a schema, it serves Things with this `spec`. */
async function start(t: TestContext, schema?: object) {
  const { ctx, clock, request } = apiFixture();
  const thread = new ValidationThread(clock);
  t.after(() => thread.stop());
  Object.assign(ctx, { validationThread: thread, definitions: builtinDefinitions(withRuleChecks) });

  const { mock: jobs } = t.mock.method(thread, "validate");
  if (schema) {
    const crd = await request("POST", CRDS, createCrd(schema));
    assert.equal(typeof crd, "object", crd);
    const deps = { rules: compileRules, converter: () => assert.fail("there is one version") };
    for (const definition of customDefinitions(crd, deps)) ctx.definitions.add(definition);
    jobs.resetCalls();
  }
  return { clock, request, jobs };
}

/** The pattern has a new state after each of these bits. */
const PATTERN = { type: "string", pattern: "^x|1[01]{300}[xy]" };
const createBits = (from: number, count: number) =>
  Array.from({ length: count }, (_, i) => (from + i).toString(2)).join("");

test("only an expensive match moves to the thread, and other writes overtake it", async (t) => {
  const { request, jobs } = await start(t, PATTERN);
  const text = `${createBits(0, 500)}${"1".repeat(301)}y`;

  const slow = request("POST", THINGS, createThing("slow", text));
  const first = await Promise.race([slow, request("POST", THINGS, createThing("quick", "x"))]);
  assert.equal(first.metadata.name, "quick");
  assert.equal((await slow).spec, text);
  assert.equal(jobs.callCount(), 1);

  const patch = (spec: string) => request("PATCH", `${THINGS}/slow`, { spec }, MERGE);
  assert.match(await patch(createBits(2000, 400)), /^Invalid: .* should match/);
  assert.match(await patch(createBits(4000, 10_000)), /^RequestEntityTooLarge: /);
  assert.equal(jobs.callCount(), 3);
});

test("the next write continues an interrupted compilation of the rules", async (t) => {
  const rules = ["worse", "bad"].map((word) => ({
    rule: `self != '${word}' && self != '${"x".repeat(30_000)}'`,
    message: `is ${word}`,
  }));
  const { request, jobs } = await start(t, { type: "string", "x-kubernetes-validations": rules });

  for (const name of ["a", "b"]) {
    assert.equal((await request("POST", THINGS, createThing(name, "good"))).spec, "good");
  }
  assert.match(await request("POST", THINGS, createThing("c", "bad")), /: is bad$/);
  assert.equal(jobs.callCount(), 1);
});

test("the thread knows the empty lists that the client has sent", async (t) => {
  const { request, jobs } = await start(t);
  const create = (count: number) => {
    const names = Array.from({ length: count }, (_, i) => [`p${i}`, { type: "string" }]);
    const schema = { type: "object", properties: Object.fromEntries(names), dependencies: {} };
    return request("POST", CRDS, createCrd(schema));
  };

  const expected = await create(1);
  assert.match(expected, /^Invalid: .*dependencies/);
  assert.equal(await create(6000), expected);
  assert.equal(jobs.callCount(), 1);
});

test("a validation that takes too long is stopped, and the next gets a new thread", async (t) => {
  const allOf = Array.from({ length: 10_000 }, () => ({ minimum: 0 }));
  const { request, clock, jobs } = await start(t, {
    type: "array",
    items: { type: "integer", allOf },
  });

  const endless = request("POST", THINGS, createThing("a", Array(100_000).fill(1)));
  const next = request("POST", THINGS, createThing("b", Array(20).fill(1)));
  while (jobs.callCount() < 2) await setImmediate();
  await clock.advance(34_000);

  assert.match(await endless, /^Timeout: /);
  assert.equal((await next).metadata.name, "b");
});
