import assert from "node:assert/strict";
import { test } from "node:test";
import { Fault, NetworkFault } from "@flotilla/rpc/control";
import { COMMAND_NAMES, formatFault, getCommand, parseFault, validateFault } from "./spec.ts";
import { EXAMPLE_FAULTS } from "./testing/examples.ts";
import { decodeFault, encodeFault, labelFault } from "./wire.ts";

const parse = (text: string) => parseFault(text.split(" "));

test("every fault round-trips through text and through protobuf", () => {
  for (const spec of EXAMPLE_FAULTS) {
    assert.deepEqual(parse(formatFault(spec)), spec);
    assert.deepEqual(decodeFault(Fault.decode(Fault.encode(encodeFault(spec)).finish())), spec);
  }
});

test("every button sends a valid fault", () => {
  for (const action of COMMAND_NAMES) {
    for (const { on, parameters } of getCommand(action).buttons ?? []) {
      validateFault({ action, targets: on === "link" ? ["a", "b"] : ["a"], ...parameters });
    }
  }
});

test("a message that says more than a spec can has a label, but no spec", () => {
  const value = NetworkFault.create({
    flows: [{ from: "a", to: "b" }],
    delayMs: 9,
    lossPermille: 5,
  });
  const fault: Fault = { kind: { $case: "network", value } };
  assert.equal(labelFault(fault), "delay 9ms, loss 0.5%");
  assert.equal(decodeFault(fault), undefined);
});

test("nothing is accepted and ignored", () => {
  const errors = {
    "constructor a": /can't be "constructor"; use pause, /,
    "partition a": /invalid targets; usage: partition NODE PEER\.\.\. \[--one-way\]$/,
    "pause a b": /invalid targets/,
    "partition a a": /named twice/,
    "partition a b --percent 5": /--percent doesn't apply/,
    "partition a b --oneway": /unknown option --oneway/,
    "delay a b": /--latency must be/,
    "delay a b --latency 10us": /--latency must be/,
    "slow-disk a --latency soon": /--latency must be/,
    "loss a b --percent 101": /--percent must be an integer from 1 to 100/,
  };
  for (const [text, error] of Object.entries(errors)) assert.throws(() => parse(text), error, text);
  assert.throws(() => validateFault({ action: "pause", targets: "a" }), /invalid targets/);
});
