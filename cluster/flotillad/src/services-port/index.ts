/**
 * One port of this machine that leads to everything in the cluster: `services-port.ts`. `names.ts` says which host names it takes, and
 * `directory.ts` finds out where they lead.
 */
export { browserHost } from "./names.ts";
export { serviceHosts } from "./ports.ts";
export { ServicesPort } from "./services-port.ts";
