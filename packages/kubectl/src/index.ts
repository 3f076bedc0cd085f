export { COMMANDS } from "./commands/index.ts";
export type {
  Channel,
  Connection,
  Context,
  Environment,
  Files,
  LocalRequest,
} from "./environment.ts";
export { kubectl } from "./kubectl.ts";
