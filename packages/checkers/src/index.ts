export * from "./checks/index.ts";
export { MemberClient } from "./etcd/member-client.ts";
export { execute, type Range, watch } from "./etcd/operate.ts";
export { OperationChooser } from "./etcd/operation-chooser.ts";
export { EtcdWatcher } from "./etcd/watcher.ts";
export { Recording } from "./recording.ts";
export { type HistoryVerdict, type ShortHistory, validateHistory } from "./validate.ts";
export * from "./workloads/index.ts";
