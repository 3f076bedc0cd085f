import assert from "node:assert/strict";
import { test } from "node:test";
import { featureGateProblem, isOn } from "./feature-gates.ts";
import { parseFlags } from "./flags.ts";

const FLAGS = {
  "feature-gates": { type: "map", default: {}, help: "", problem: featureGateProblem },
} as const;

test("a gate's default is accepted, and a change is rejected with upstream's message", () => {
  const parse = (value: string) => parseFlags(FLAGS, [`--feature-gates=${value}`])["feature-gates"];
  assert.deepEqual(parse("SidecarContainers=true"), { SidecarContainers: "true" });
  // The guides for these features start by enabling their gates.
  assert.doesNotThrow(() =>
    parse(
      "InPlacePodVerticalScaling=true,ImageVolume=true,DynamicResourceAllocation=true,UserNamespacesSupport=true",
    ),
  );
  assert.doesNotThrow(() => parse("GracefulNodeShutdown=true,HPAScaleToZero=false,AllAlpha=false"));
  assert.throws(
    () => parse("MaxUnavailableStatefulSet=true"),
    /cannot set feature gate MaxUnavailableStatefulSet to true, feature is locked to false/,
  );
  assert.throws(() => parse("AllBeta=false"), /cannot set feature gate AllBeta/);
  assert.throws(
    () => parse("Nonsense=true"),
    /invalid argument "Nonsense=true" for "--feature-gates" flag: unrecognized feature gate: Nonsense/,
  );
  assert.throws(
    () => parse("SidecarContainers=false"),
    /cannot set feature gate SidecarContainers to false, feature is locked to true/,
  );
});

test("a component can have gates that can be disabled", () => {
  assert.equal(
    featureGateProblem({ Optional: "false", SidecarContainers: "true" }, ["Optional"]),
    undefined,
  );
  assert.match(featureGateProblem({ Optional: "maybe" }, ["Optional"])!, /use true or false/);
  assert.deepEqual([isOn(), isOn("1"), isOn("false")], [true, true, false]);
});
