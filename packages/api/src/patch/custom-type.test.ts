/** Tests that a patch can't take away or change what kind a custom resource is. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { customDefinitions } from "../custom/definition.ts";
import { crdOf, deps } from "../custom/testing/crd.ts";
import type { PatchType } from "../definition.ts";
import type { ApiError } from "../status.ts";
import { applyPatch } from "./index.ts";

const [definition] = customDefinitions(crdOf({ type: "object" }), deps);

/** Returns the code and message of the refused patch. */
function refused(type: PatchType, patch: unknown): string {
  const { group, version, kind } = definition!;
  const live = { apiVersion: `${group}/${version}`, kind, metadata: { uid: "u", name: "x" } };
  try {
    applyPatch(definition!, live, { type, body: new TextEncoder().encode(JSON.stringify(patch)) });
  } catch (error) {
    const { code, message } = (error as ApiError).status;
    return `${code} ${message}`;
  }
  return "";
}

test("a patch can't remove or change the kind and version of a custom resource", () => {
  assert.match(refused("json", [{ op: "remove", path: "/apiVersion" }]), /^500 .*Object 'apiVersion' is missing/);
  assert.match(
    refused("merge", { kind: null }),
    /^422 .*Object 'Kind' is missing in '\{"apiVersion":"example.com\/v1","metadata":\{"name":"x","uid":"u"\}\}'$/,
  );
  assert.match(refused("merge", { apiVersion: "a/v1" }), /^422 \w+\.a "x" is invalid: apiVersion: Invalid value: "a\/v1": must be /);
  assert.equal(refused("merge", { metadata: { labels: { a: "b" } } }), "");
});
