import assert from "node:assert/strict";
import { test } from "node:test";
import { argumentsIn } from "./services.ts";

const extraKubeletArgs = (text: string) => argumentsIn(text, "KUBELET_EXTRA_ARGS");

test("the last KUBELET_EXTRA_ARGS applies, with or without quotes", () => {
  assert.deepEqual(extraKubeletArgs("KUBELET_EXTRA_ARGS=\n"), []);
  assert.deepEqual(
    extraKubeletArgs('KUBELET_EXTRA_ARGS=--v=1\nKUBELET_EXTRA_ARGS="--v=2  --max-pods=9"\n'),
    ["--v=2", "--max-pods=9"],
  );
  assert.deepEqual(extraKubeletArgs("# KUBELET_EXTRA_ARGS=--v=1\n"), []);
});
