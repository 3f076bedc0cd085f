/**
 * One host port that proxies to everything in the cluster: `service-proxy.ts`. `resolver.ts` finds
 * the backend for a hostname.
 */
export { ServiceProxy } from "./service-proxy.ts";
