export * from "./checks/index.ts";
export { type HistoryVerdict, judgeHistory, type ShortHistory } from "./judge.ts";
export { Recording } from "./recording.ts";
export { MemberClient } from "./store/member-client.ts";
export { execute, type Range, watch } from "./store/operate.ts";
export { OperationChooser } from "./store/operation-chooser.ts";
export { StoreWatcher } from "./store/watcher.ts";
