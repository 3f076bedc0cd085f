export { compileForClaims, compileForUser } from "./authentication.ts";
export * from "./authorizer.ts";
export { builtinType, withMetadata } from "./builtin.ts";
export {
  compileDeviceSelector,
  type Device,
  deviceBindings,
  deviceSelectorCost,
} from "./devices.ts";
export { escapedName } from "./names.ts";
export { typeNameErrors } from "./patch-types.ts";
export * from "./policy.ts";
export { occurrencesMax } from "./sizes.ts";
export * from "./structural.ts";
export * from "./type-check.ts";
