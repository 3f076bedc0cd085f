import assert from "node:assert/strict";
import { test } from "node:test";
import { formatViewState, parseViewState } from "./address.ts";

test("the URL fragment encodes the time, the comparison time and the selection", () => {
  const viewState = {
    at: 1_760_000_000_123,
    with: 1_760_000_000_000,
    on: "pod/default/web-1",
  } as const;
  assert.equal(
    formatViewState(viewState),
    "#at=1760000000123&with=1760000000000&on=pod/default/web-1",
  );
  assert.deepEqual(parseViewState(formatViewState(viewState)), viewState);
});

test("an empty or invalid fragment selects the live view", () => {
  assert.equal(formatViewState({}), "");
  assert.deepEqual(parseViewState(""), {});
  assert.deepEqual(parseViewState("#at=soon&on=x"), {});
});
