/**
 * For docker-compose.yml: each machine has a container that is its power switch. `switch.ts` decides what a container means, and `watch.ts`
 * does it.
 */
export { followSwitches } from "./watch.ts";
