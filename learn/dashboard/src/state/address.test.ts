import assert from "node:assert/strict";
import { test } from "node:test";
import { readPlace, writePlace } from "./address.ts";

test("an address says the moment, what it is compared with, and what is selected", () => {
  const place = { at: 1_760_000_000_123, with: 1_760_000_000_000, on: "pod/default/web-1" } as const;
  assert.equal(writePlace(place), "#at=1760000000123&with=1760000000000&on=pod/default/web-1");
  assert.deepEqual(readPlace(writePlace(place)), place);
});

test("an address without anything, or with nonsense, shows the cluster now", () => {
  assert.equal(writePlace({}), "");
  assert.deepEqual(readPlace(""), {});
  assert.deepEqual(readPlace("#at=soon&on=x"), {});
});
