import assert from "node:assert/strict";
import { test } from "node:test";
import { createFlagsPatch } from "./restore.ts";

const flag = (component: string, name: string, value: string) => ({
  component,
  name,
  value,
});

test("flags that a lab has added are removed, and those that it has changed or removed get their old values", () => {
  const before = [
    flag("etcd", "quota-backend-bytes", "5000000"),
    flag("etcd", "v", "1"),
    flag("kubelet", "v", "2"),
  ];
  const now = [
    flag("etcd", "quota-backend-bytes", "20000"),
    flag("kubelet", "v", "2"),
    flag("kubelet", "max-pods", "9"),
  ];
  assert.deepEqual(createFlagsPatch(now, before), {
    etcd: { "quota-backend-bytes": "5000000", v: "1" },
    kubelet: { "max-pods": null },
  });
  assert.deepEqual(createFlagsPatch(before, before), {});
});
