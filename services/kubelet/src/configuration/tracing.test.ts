import assert from "node:assert/strict";
import { test } from "node:test";
import { parseFlags } from "@flotilla/process";
import { settingsOfPairs } from "@flotilla/tracing/settings.ts";
import { KUBELET_FLAGS } from "../flags.ts";
import { withConfigFile } from "./read.ts";

const parseSettings = (text: string) =>
  settingsOfPairs(
    parseFlags(
      KUBELET_FLAGS,
      withConfigFile(["--config=/dev/null"], () => `kind: KubeletConfiguration\n${text}`),
    ).tracing,
  );

test("the field tracing turns tracing on, even if it is empty", () => {
  assert.equal(parseSettings(""), undefined);
  assert.equal(parseSettings("tracing:"), undefined);
  assert.deepEqual(parseSettings("tracing: {}"), {
    endpoint: "localhost:4317",
    samplingRatePerMillion: 0,
  });
  assert.deepEqual(parseSettings("tracing: {endpoint: 'a:1', samplingRatePerMillion: 5}"), {
    endpoint: "a:1",
    samplingRatePerMillion: 5,
  });
});

test("invalid tracing settings are rejected", () => {
  assert.throws(() => parseSettings("tracing: true"), /tracing: must be an object/);
  assert.throws(
    () => parseSettings("tracing: {samplingRatePerMillion: -1, rate: 1}"),
    /sampling rate must be positive; unknown field "rate"/,
  );
});
