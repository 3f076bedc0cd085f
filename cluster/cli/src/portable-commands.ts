/**
 * The commands that need only a `CommandContext`, so that the playground can run them in a browser.
 */
export type { CommandSession } from "./command-context.ts";
export { actCommands } from "./commands/actions.ts";
export { drillCommands } from "./commands/drill.ts";
export { faultCommands } from "./commands/faults.ts";
export { powerCommands } from "./commands/power.ts";
export { serviceCommand } from "./commands/service.ts";
export { statusCommands } from "./commands/status.ts";
export { whyCommand } from "./commands/why.ts";
export { resolveLanguage } from "./language.ts";
export { runCommands } from "./run-commands.ts";
export type { CommonOptions } from "./settings.ts";
