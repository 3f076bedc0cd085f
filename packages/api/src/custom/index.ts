export * from "./definition.ts";
export { getOwn, isUnchanged, oldItems } from "./ratchet.ts";
export { compilePattern } from "./regex.ts";
export { ruleFieldPath } from "./rule-field-path.ts";
export { schemaPaths } from "./schema-paths.ts";
export type { Convert } from "./storage.ts";
export * from "./structural.ts";
export { isStructural } from "./validate-schema.ts";
