/** Explains the state of objects, as `flotilla why` does. */
export { type ExplainDeps, explainTarget } from "./explain.ts";
export { toJson } from "./to-json.ts";
