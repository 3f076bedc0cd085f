import assert from "node:assert/strict";
import { test } from "node:test";
import {
  ALLOWED,
  NONDETERMINISTIC,
} from "../../../services/apiserver/src/integration/differential/allowed.ts";
import type { Step } from "../../../services/apiserver/src/integration/differential/sequences.ts";
import { Comparator } from "./comparator.ts";

const RESOURCE = { path: "/api/v1/namespaces/apidiff/configmaps" };
const CASE = { create: { apiVersion: "v1", kind: "ConfigMap" }, changes: [] };

/**
 * A fake server that returns these generations in turn for the created object, and then repeats the
 * last one.
 */
function server(...generations: number[]) {
  let created = 0;
  return {
    send: async ({ method }: Step) => {
      const body =
        method === "POST" ? { generation: generations[created++] ?? generations.at(-1) } : {};
      return { status: 200, type: "application/json", warning: "", body };
    },
  };
}

async function runComparison(comparator: Comparator) {
  const [created] = await comparator.tryWithRetries(CASE, RESOURCE);
  return created!.kind ?? created!.allowed.join();
}

test("a difference is allowed if upstream returns our response when the case is retried", async () => {
  assert.equal(await runComparison(new Comparator(server(2, 1), server(1))), NONDETERMINISTIC);
});

test("a wrong response that our server returns only once remains a difference", async () => {
  assert.equal(
    await runComparison(new Comparator(server(1), server(2, 1))),
    "stored or shown differently",
  );
});

test("a strict comparator doesn't retry cases", async () => {
  const strict = ALLOWED.filter(({ name }) => name !== NONDETERMINISTIC);
  assert.equal(
    await runComparison(new Comparator(server(2, 1), server(1), strict)),
    "stored or shown differently",
  );
});
