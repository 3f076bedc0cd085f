import assert from "node:assert/strict";
import { test } from "node:test";
import { ALLOWED, NONDETERMINISTIC } from "../../../services/apiserver/src/integration/differential/allowed.ts";
import type { Step } from "../../../services/apiserver/src/integration/differential/sequences.ts";
import { Court } from "./court.ts";

const RESOURCE = { path: "/api/v1/namespaces/apidiff/configmaps" };
const CASE = { create: { apiVersion: "v1", kind: "ConfigMap" }, changes: [] };

/** A server that gives the created object these generations, one after the other, and then always the last one. */
function server(...generations: number[]) {
  let created = 0;
  return {
    ask: async ({ method }: Step) => {
      const body = method === "POST" ? { generation: generations[created++] ?? generations.at(-1) } : {};
      return { status: 200, type: "application/json", warning: "", body };
    },
  };
}

async function outcomeOf(court: Court) {
  const [created] = await court.tryPatiently(CASE, RESOURCE);
  return created!.kind ?? created!.allowed.join();
}

test("a difference is allowed if upstream gives our answer when the case is repeated", async () => {
  assert.equal(await outcomeOf(new Court(server(2, 1), server(1))), NONDETERMINISTIC);
});

test("a wrong answer that our server gives only once stays a difference", async () => {
  assert.equal(await outcomeOf(new Court(server(1), server(2, 1))), "stored or shown differently");
});

test("a strict referee doesn't repeat cases", async () => {
  const strict = ALLOWED.filter(({ name }) => name !== NONDETERMINISTIC);
  assert.equal(await outcomeOf(new Court(server(2, 1), server(1), strict)), "stored or shown differently");
});
