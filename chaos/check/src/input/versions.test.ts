import assert from "node:assert/strict";
import { test } from "node:test";
import { describeValues } from "./versions.ts";

test("a report names the values files and the keys that were set, but no value", () => {
  const helmArgs = ["--values=prod.yaml", "--set=db.password=se\\,cr=et,hosts={a,b=c},tag=2"];
  assert.deepEqual(describeValues(helmArgs, { from: "HEAD~1", set: ["tag=1"] }), [
    ["Values from", "prod.yaml, --set db.password, --set hosts, --set tag, --from-set tag"],
  ]);
  assert.deepEqual(describeValues([]), []);
});
