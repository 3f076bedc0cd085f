import assert from "node:assert/strict";
import { test } from "node:test";
import { at } from "./damage.ts";
import { everyField } from "./sweep.ts";

const SLICE = {
  apiVersion: "discovery.k8s.io/v1",
  kind: "EndpointSlice",
  metadata: { name: "x" },
  addressType: "IPv4",
};

test("a field of a struct that no object has gets its values, too, and the rest of the object stays as it is", () => {
  const { object, variants } = [...everyField([SLICE])].find(
    ({ field }) => field === "ports.0.protocol",
  )!;
  assert.deepEqual(object, { ...SLICE, ports: [{}] });
  const protocols = variants.map((variant) => at(variant, ["ports", 0, "protocol"]));
  assert.deepEqual(protocols.sort(), ["", "SCTP", "TCP", "UDP", "a"]);
});

test("each field is tried once, however many objects have it, and the name is left alone", () => {
  const fields = [...everyField([SLICE, SLICE])].map(({ field }) => field);
  assert.equal(new Set(fields).size, fields.length);
  assert.ok(fields.includes("metadata.labels") && !fields.includes("metadata.name"));
});

test("the fields of the status are marked, because only a request to the subresource changes them", () => {
  const found = [...everyField([{ apiVersion: "v1", kind: "Namespace", metadata: {} }])];
  assert.deepEqual(
    found.filter(({ isStatus }) => isStatus).map(({ field }) => field.split(".")[0]),
    found.filter(({ field }) => field.startsWith("status")).map(() => "status"),
  );
  assert.ok(found.some(({ field, isStatus }) => field === "status.phase" && isStatus));
});
