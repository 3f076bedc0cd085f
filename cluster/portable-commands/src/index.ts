/**
 * The commands that need only a `CommandContext`, so that the playground can run them in a browser.
 */
export { actCommands } from "./actions.ts";
export { drillCommands, drillSubcommand, seedOption } from "./drill.ts";
export { faultCommands } from "./faults.ts";
export { powerCommands } from "./power.ts";
export { createProgram, runCommands } from "./run-commands.ts";
export { serviceCommand } from "./service.ts";
export { statusCommands } from "./status.ts";
export { whyCommand } from "./why.ts";
