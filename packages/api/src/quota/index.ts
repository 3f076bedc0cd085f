export {
  type Charge,
  chargeQuota,
  missingRequirements,
  negativeNames,
  overdrawQuota,
  quotaResources,
  refundQuota,
  usageDelta,
} from "./charge.ts";
export {
  DEVICE_CLASS_PREFIX,
  type DeviceObjects,
  EXTENDED_RESOURCE_CLAIM,
} from "./device-usage.ts";
export { inQuotaScopes, isTerminating, listAttributesClasses } from "./scopes.ts";
export { countName, type QuotaTarget, quotaUsage, sumUsage, usesQuotaResource } from "./usage.ts";
