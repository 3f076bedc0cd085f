export {
  type CompileOptions,
  compile,
  compileWithCost,
  type EvaluateOptions,
  type Program,
} from "./compile.ts";
export { CompileError, CostError, EvaluationError, type Issue } from "./errors.ts";
export { type Budget, Evaluation, MAX_CALL_COST } from "./evaluation.ts";
export { readsField } from "./fields.ts";
export { fn, type Library, method, type Overload } from "./functions.ts";
export { fromJson, LazyObject, toJson } from "./json.ts";
export { toQuantityValue } from "./library/quantity.ts";
export { semver } from "./library/semver.ts";
export { compileRegex } from "./regex.ts";
export * from "./types.ts";
export * from "./values.ts";
