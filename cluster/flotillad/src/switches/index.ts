/**
 * For docker-compose.yml: each node has a container that acts as its power switch. `switch.ts` is the state machine, and `watch.ts`
 * executes its commands.
 */
export { watchSwitches } from "./watch.ts";
