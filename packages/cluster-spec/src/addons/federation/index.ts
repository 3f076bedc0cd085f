export { ClusterTaintPolicies, failoverPolicy, federationApi } from "./definitions.ts";
