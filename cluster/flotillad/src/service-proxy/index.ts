/**
 * One port of this machine that leads to everything in the cluster: `service-proxy.ts`. `resolver.ts` finds the backend for a
 * hostname.
 */
export { ServicesPort } from "./service-proxy.ts";
