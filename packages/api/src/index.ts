export {
  applyAcrossVersions,
  spansVersions,
  trackAcrossVersions,
} from "./apply/across-versions.ts";
export { mergeConfiguration } from "./apply/configuration.ts";
export { applyInSteps, applyServerSide, trackInSteps, trackManagedFields } from "./apply/index.ts";
export { managersProblem } from "./apply/managers.ts";
export { scaleWithManagers, writeScale } from "./apply/scaled.ts";
export { runWithPauses } from "./apply/steps.ts";
export * from "./builtin-proxy.ts";
export * from "./custom/index.ts";
export { goKind, parseJson } from "./decode/json.ts";
export { decodeAs, decodeBody, type ExpectedKind, groupVersion } from "./decode.ts";
export { DEFAULT_INGRESS_CLASS, newestDefault } from "./default-class.ts";
export * from "./definition.ts";
export { builtinDefinitions } from "./definitions.ts";
export * from "./discovery.ts";
export * from "./duration.ts";
export * from "./field-error.ts";
export * from "./field-selectors.ts";
export * from "./int-or-string.ts";
export { internalForm } from "./internal/form.ts";
export { cloneJson, jsonEqual } from "./json-equal.ts";
export { indentJson, jsonText } from "./json-text.ts";
export { INVALID_SINCE, LAST_USED } from "./kinds/core/legacy-token-labels.ts";
export * from "./kinds/core/node/affinity.ts";
export * from "./kinds/core/node/declared-features.ts";
export * from "./kinds/core/node/taints.ts";
export {
  listConfigMapNames,
  listSecretNames,
  referencesOfStaticPod,
} from "./kinds/core/pod/api-references.ts";
export { bindingProblem, boundPod } from "./kinds/core/pod/bind.ts";
export { withEffectiveRequests } from "./kinds/core/pod/effective-requests.ts";
export * from "./kinds/core/pod/state.ts";
export * from "./kinds/core/pod-spec/resources.ts";
export { checkClusterIps } from "./kinds/core/service/addresses.ts";
export {
  getSourceRanges,
  isExternallyAccessible,
  KUBE_PROXY_HEALTH_PORT,
} from "./kinds/core/service/load-balancer.ts";
export {
  isHeadless,
  needsClusterIp,
  needsHealthCheck,
  needsNodePorts,
} from "./kinds/core/service/traits.ts";
export { LAST_CHANGE_TRIGGER_TIME } from "./kinds/discovery/annotations.ts";
export {
  MANDATORY_LEVELS,
  MANDATORY_SCHEMAS,
  matchAllRule,
} from "./kinds/flowcontrol/mandatory.ts";
export { BUILTIN_RESOURCES } from "./kinds/index.ts";
export { OPTIONAL_RESOURCES } from "./kinds/optional.ts";
export * from "./kinds/policy/pod-disruption-budget/status.ts";
export { CLAIM_PROTECTION } from "./kinds/resource/claim-protection.ts";
export { newestSlices, poolKey } from "./kinds/resource/pools.ts";
export * from "./kinds/types.ts";
export { findLabelSelectorProblem, parseRequirements } from "./label-selector-parser.ts";
export * from "./lifecycle.ts";
export { MAX_MESSAGES, tooLarge } from "./limits.ts";
export * from "./meta/conditions.ts";
export * from "./meta/owners.ts";
export * from "./meta/trace-context.ts";
export { validateMeta } from "./meta/validate.ts";
export * from "./names.ts";
export { encodeSwagger, OPENAPI_PROTOBUF } from "./openapi/gnostic.ts";
export { openApiV2 } from "./openapi/v2.ts";
export { openApiV3, openApiV3Index } from "./openapi/v3.ts";
export { applyOperations, applyPatch } from "./patch/index.ts";
export { JsonPatchError } from "./patch/json-patch.ts";
export * from "./protobuf/envelope.ts";
export * from "./quantity.ts";
export * from "./quota/index.ts";
export * from "./resource-type.ts";
export {
  collectSentEmpties,
  isSent,
  restoreSentEmpties,
  type SentEmpties,
} from "./schema/as-sent.ts";
export { isObject } from "./schema/conform.ts";
export { semanticEqual } from "./schema/semantic-equal.ts";
export * from "./selectors.ts";
export * from "./status.ts";
export { withNulls, withoutUnset } from "./stored-form.ts";
export type { SwaggerDocument } from "./swagger.ts";
export { partialObject, toTable } from "./table.ts";
export * from "./table-types.ts";
export type * from "./types.ts";
export { parsePemBlocks } from "./validation/pem.ts";
export { compareVersions } from "./versions.ts";
export * from "./volumes/index.ts";
