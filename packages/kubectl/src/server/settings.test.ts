import assert from "node:assert/strict";
import { test } from "node:test";
import { buildHeaders } from "./settings.ts";

test("each impersonated group and extra value gets its own header", () => {
  const flags = {
    as: "me",
    "as-group": ["a", "b"],
    "as-uid": "",
    "as-user-extra": ["Team=x", "team=y=z"],
  };
  assert.deepEqual(buildHeaders({ user: {} }, flags), {
    "user-agent": "kubectl/v1.36",
    "impersonate-user": "me",
    "impersonate-group": ["a", "b"],
    "impersonate-extra-team": ["x", "y=z"],
  });
});
