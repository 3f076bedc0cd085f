import assert from "node:assert/strict";
import { test } from "node:test";
import { getSchemaName } from "@flotilla/api";
import { findStruct } from "@flotilla/api/schema/schema.ts";
import { threeWayPatch } from "./three-way.ts";

const pod = findStruct(getSchemaName({ group: "", version: "v1", kind: "Pod" }));
const withContainers = (...containers: object[]) => ({ spec: { containers } });

test("only what was applied before is removed", () => {
  const before = { data: { a: "1", b: "2" } };
  const after = { data: { a: "1", c: "3" } };
  const server = { data: { a: "1", b: "2", others: "4" } };
  assert.deepEqual(threeWayPatch(undefined, before, after, server), { data: { b: null, c: "3" } });
  assert.deepEqual(
    threeWayPatch(undefined, after, after, { data: { ...after.data, others: "4" } }),
    {},
  );
});

test("containers are merged by name", () => {
  const web = { name: "web", image: "web:1" };
  const log = { name: "log", image: "log:1" };
  const changed = { ...web, image: "web:2" };
  const patch: any = threeWayPatch(
    pod,
    withContainers(web, log),
    withContainers(changed, log),
    withContainers(web, log),
  );
  assert.deepEqual(patch.spec.containers, [{ name: "web", image: "web:2" }]);
  const without: any = threeWayPatch(
    pod,
    withContainers(web, log),
    withContainers(web),
    withContainers(web, log),
  );
  assert.deepEqual(without.spec.containers, [{ $patch: "delete", name: "log" }]);
});

test("unchanged items that share a merge key aren't in the patch", () => {
  const service = findStruct(getSchemaName({ group: "", version: "v1", kind: "Service" }));
  const ports = [
    { name: "dns", port: 53, protocol: "UDP" },
    { name: "dns-tcp", port: 53, protocol: "TCP" },
  ];
  const live = { spec: { ports, selector: { app: "a" } } };
  assert.deepEqual(
    threeWayPatch(service, live, { spec: { ports, selector: { app: "b" } } }, live),
    { spec: { selector: { app: "b" } } },
  );
});
