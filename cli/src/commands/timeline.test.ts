import assert from "node:assert/strict";
import { test } from "node:test";
import { toLine } from "./timeline.ts";

test("formats an event as one line with its UTC time, type and details", () => {
  const at = Date.UTC(2026, 11, 20, 2, 20, 58, 123);
  assert.equal(
    toLine({ at, type: "role-changed", member: "member/cp3", role: "leader", term: 5 }),
    "02:20:58.123  role-changed       member/cp3 role=leader term=5\n",
  );
  assert.equal(
    toLine({
      at,
      type: "endpoints-changed",
      service: "service/default/web",
      added: ["pod/default/a", "pod/default/b"],
      removed: [],
    }),
    "02:20:58.123  endpoints-changed  service/default/web added=pod/default/a,pod/default/b\n",
  );
});
