/** The thread that `ValidationThread` starts. It responds to each `Job` with a `Verdict`. */
import { parentPort } from "node:worker_threads";
import {
  builtinDefinitions,
  type CustomDeps,
  type CustomResourceDefinition,
  customDefinitions,
  OPTIONAL_RESOURCES,
  type ResourceDefinition,
  restoreSentEmpties,
} from "@flotilla/api";
import { withExpressionChecks } from "./admission/policies/expression-check.ts";
import { compileRules } from "./extensions/rules.ts";
import { withRuleChecks } from "./extensions/schema-check.ts";
import { computeVerdict, type Job } from "./registry/validation/job.ts";

const BUILTIN = builtinDefinitions(
  (each) => withExpressionChecks(withRuleChecks(each)),
  OPTIONAL_RESOURCES,
);
const CUSTOM_DEPS: CustomDeps = {
  rules: compileRules,
  converter: () => () => Promise.reject(new Error("validation must not convert objects")),
};

function getDefinition({ group, version, resource, crd }: Job): ResourceDefinition {
  const found = (
    crd ? customDefinitions(crd as CustomResourceDefinition, CUSTOM_DEPS) : BUILTIN.all()
  ).find((each) => each.group === group && each.version === version && each.resource === resource);
  if (!found) throw new Error(`there is no definition of ${resource}.${version}.${group}`);
  return found;
}

parentPort?.on("message", (job: Job) => {
  const { write, sentEmpties, namespace, nowMs } = job;
  restoreSentEmpties(sentEmpties);
  parentPort?.postMessage(computeVerdict(getDefinition(job), write, { namespace, nowMs }));
});
