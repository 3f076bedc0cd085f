import assert from "node:assert/strict";
import { test } from "node:test";
import { FieldErrors } from "@flotilla/api";
import { sortByField } from "./field-order.ts";

const ORDER = ["spec.items.name", "spec.items", "spec.items.rule", "spec.other"];

test("errors are sorted by list, item and field, and those about other fields stay in front", () => {
  const errors = new FieldErrors();
  const fields = [
    "metadata.x[2]",
    "spec.other",
    "spec.items[1].rule",
    "spec.items[0]",
    "spec.items[1].name",
    "spec.items[0].name",
    "spec.y",
  ];
  for (const field of fields) errors.required(field);

  sortByField(errors, ORDER);
  assert.deepEqual(
    errors.list.map(({ field }) => field),
    [
      "metadata.x[2]",
      "spec.y",
      "spec.items[0].name",
      "spec.items[0]",
      "spec.items[1].name",
      "spec.items[1].rule",
      "spec.other",
    ],
  );
});
