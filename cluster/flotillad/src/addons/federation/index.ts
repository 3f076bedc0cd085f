export { failoverPolicy, federationApi } from "./definitions.ts";
