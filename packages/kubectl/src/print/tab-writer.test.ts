import assert from "node:assert/strict";
import { test } from "node:test";
import { alignColumns, TABLE } from "./tab-writer.ts";

test("the columns of tables are at least three spaces apart, and those of descriptions two", () => {
  const rows = "NAME\tSTATUS\nlong-name\tok\n";
  assert.equal(alignColumns(rows, TABLE), "NAME        STATUS\nlong-name   ok\n");
  assert.equal(alignColumns(rows), "NAME       STATUS\nlong-name  ok\n");
});
