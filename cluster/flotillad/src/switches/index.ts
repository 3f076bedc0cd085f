/**
 * For docker-compose.yml: each machine has a container that is its power switch. `switch.ts` decides what a container means, and `follow.ts`
 * does it.
 */
export { followSwitches } from "./follow.ts";
