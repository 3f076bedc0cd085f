/** Explains the state of objects, as `flotilla why` does. */
export { type LookPorts, look } from "./explain.ts";
export { toJson } from "./to-json.ts";
