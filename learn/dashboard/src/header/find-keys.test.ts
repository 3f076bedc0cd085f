import assert from "node:assert/strict";
import { test } from "node:test";
import { findKeys } from "./find-keys.ts";

test("all words must match, and prefix matches come first", () => {
  const keys = [
    "pod/default/web-1",
    "service/default/web",
    "pod/kube-system/dns",
    "traffic/cp1",
  ] as const;
  assert.deepEqual(findKeys(keys, "web"), ["pod/default/web-1", "service/default/web"]);
  assert.deepEqual(findKeys(keys, "pod WEB"), ["pod/default/web-1"]);
  assert.deepEqual(findKeys(["workload/default/Deployment/web"], "deployment"), [
    "workload/default/Deployment/web",
  ]);
  assert.deepEqual(findKeys(keys, "cp1"), []);
  assert.deepEqual(findKeys(keys, " "), []);
});
