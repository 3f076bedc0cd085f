import assert from "node:assert/strict";
import { test } from "node:test";
import type { Pod } from "@flotilla/api";
import type { AdmissionAttributes } from "../admission/plugin.ts";
import { apiFixture } from "../registry/testing/api.ts";
import { bindPod } from "./binding.ts";

const NS = "/api/v1/namespaces/ns";
const target = { name: "n" };

function fixture() {
  const api = apiFixture(
    new Map([
      ["/pods/binding", bindPod],
      ["/bindings:create", bindPod],
    ]),
  );
  api.store.seed("pods", {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "a", namespace: "ns", uid: "1" },
    spec: { containers: [] },
  });
  const node = async () => ((await api.request("GET", `${NS}/pods/a`)) as Pod).spec?.nodeName;
  return { ...api, node };
}

test("a binding for another pod or version binds nothing, and neither does a dry run", async () => {
  const { request: send, node } = fixture();
  const bind = (metadata: object, query = "") =>
    send("POST", `${NS}/pods/a/binding${query}`, { metadata, target });
  assert.equal(
    await bind({ name: "b" }),
    "BadRequest: name in URL does not match name in Binding object",
  );
  assert.match(
    await bind({ name: "a", resourceVersion: "99" }),
    /^Conflict: .*ResourceVersion in precondition: 99/,
  );
  assert.equal((await bind({ name: "a" }, "?dryRun=All")).status, "Success");
  assert.equal(await node(), undefined);
});

test("admission doesn't mistake a request to the bindings resource for a pod creation", async () => {
  const { request: send, node, ctx } = fixture();
  const seen: string[] = [];
  ctx.admission.validate = async ({ definition, name }: AdmissionAttributes) =>
    void seen.push(`${definition.resource} ${name}`);
  await send("POST", `${NS}/bindings`, { metadata: { name: "a" }, target });
  assert.deepEqual(seen, ["bindings a"]);
  assert.equal(await node(), "n");
});
