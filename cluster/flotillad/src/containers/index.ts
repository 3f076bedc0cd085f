/**
 * For docker-compose.yml: follows the nodes' containers as they start, stop, pause and disappear.
 * Start with `follow.ts`.
 */
export { followContainers } from "./follow.ts";
