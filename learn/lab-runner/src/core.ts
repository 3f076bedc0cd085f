// Loads, runs and checks labs in any lab environment, without the CLI. It also works in a browser.
export { TutorError } from "./errors.ts";
export { type FoundLab, findFolder, inOrder, readFolder } from "./lab/catalog.ts";
export { type Control, controlOver } from "./lab/control.ts";
export type { Current, Desk, DeskPorts } from "./lab/desk.ts";
export { journalAt } from "./lab/prepare.ts";
export type { Scripts } from "./lab/scripts.ts";
export type { Archive } from "./record/archive.ts";
export { isSigned, type Signer } from "./record/signature.ts";
export { Follower } from "./run/follower.ts";
export { play } from "./run/play.ts";
