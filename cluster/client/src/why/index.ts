/** Explains the state of objects, as `flotilla why` does. */
export { type ExplainDeps, explainTarget } from "./explain.ts";
export { explanationText } from "./print.ts";
export { readSnapshot } from "./read.ts";
export { toJson } from "./to-json.ts";
