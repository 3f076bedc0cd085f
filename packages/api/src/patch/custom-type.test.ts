/** Tests that a patch can't remove or change a custom resource's kind. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { customDefinitions } from "../custom/definition.ts";
import { createCrd, deps } from "../custom/testing/crd.ts";
import type { PatchType } from "../definition.ts";
import type { ApiError } from "../status.ts";
import { applyPatch } from "./index.ts";

const [definition] = customDefinitions(createCrd({ type: "object" }), deps);

/** Returns the code and message of the rejected patch. */
function rejected(type: PatchType, patch: unknown): string {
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
  assert.match(
    rejected("json", [{ op: "remove", path: "/apiVersion" }]),
    /^500 .*Object 'apiVersion' is missing/,
  );
  assert.match(
    rejected("merge", { kind: null }),
    /^422 .*Object 'Kind' is missing in '\{"apiVersion":"example.com\/v1","metadata":\{"name":"x","uid":"u"\}\}'$/,
  );
  assert.match(
    rejected("merge", { apiVersion: "a/v1" }),
    /^422 \w+\.a "x" is invalid: apiVersion: Invalid value: "a\/v1": must be /,
  );
  assert.equal(rejected("merge", { metadata: { labels: { a: "b" } } }), "");
});
