/** What shows the cluster: the live page. Start with `live-page.ts`, then `collectors/index.ts` for all that is observed. */
export type { AnyCluster, Collector, Sources } from "./collector.ts";
export { apiCollectors } from "./collectors/index.ts";
export { type MemberAccess, members } from "./collectors/members.ts";
export { LivePage } from "./live-page.ts";
export { linesUntil } from "./log-lines.ts";
export { ownCommand } from "./own-command.ts";
export { type LivePageOptions, type LivePagePorts, PageFrame } from "./page-frame.ts";
export { type Answer, NotHere } from "./server/answer.ts";
export { assetsOf, sharedAnswers } from "./shared-answers.ts";
export { openTerminal } from "./terminal.ts";
