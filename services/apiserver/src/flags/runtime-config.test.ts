import assert from "node:assert/strict";
import { test } from "node:test";
import { enabledResources, runtimeConfigProblem } from "./runtime-config.ts";

const BETA = "admissionregistration.k8s.io/v1beta1";

test("--runtime-config: the most specific key decides", () => {
  const enabled = (...items: string[]) => {
    assert.equal(runtimeConfigProblem(items), undefined);
    return enabledResources(items).map(({ resource }) => resource);
  };
  const both = ["mutatingadmissionpolicies", "mutatingadmissionpolicybindings"];
  assert.deepEqual(enabled(), []);
  assert.deepEqual(enabled("apps/v1=true", "api/alpha=true", "batch/v2alpha1=false"), []);
  assert.deepEqual(enabled("api/all"), both);
  assert.deepEqual(enabled(`${BETA}=true`, "api/beta=false"), both);
  assert.deepEqual(enabled("api/all=false", "api/ga=true"), []);
  assert.deepEqual(enabled("api/beta=true", `${BETA}/mutatingadmissionpolicybindings=false`), [
    "mutatingadmissionpolicies",
  ]);
});

test("--runtime-config: what would have no effect is refused", () => {
  assert.match(
    runtimeConfigProblem(["resource.k8s.io/v1alpha3=true"]) ?? "",
    /v1alpha3 is not implemented.*v1beta1/,
  );
  assert.match(
    runtimeConfigProblem(["batch/v1=false"]) ?? "",
    /batch\/v1=false: .* can't be disabled/,
  );
  assert.match(runtimeConfigProblem(["api/all=false"]) ?? "", /can't be disabled/);
  assert.match(runtimeConfigProblem(["api/all=yes"]) ?? "", /invalid value api\/all=yes/);
});
