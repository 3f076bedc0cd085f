// The kubelet without its servers and without Linux. The embedder provides the `Host` and the
// container `Runtime`.

export { parseLogLine } from "@flotilla/cri/log-format.ts";
export { type LogFile, type LogSource, streamFrom } from "@flotilla/cri/log-stream.ts";
export type { KubeletConfig } from "./config.ts";
export type { Runtime } from "./cri/runtime.ts";
export type { Devices } from "./devices/manager.ts";
export { parseEnvFile } from "./env/parse-file.ts";
export type { HostStats } from "./eviction/host-stats.ts";
export type { HostFiles } from "./files/host-files.ts";
export type { Host } from "./host/host.ts";
export { Kubelet } from "./kubelet.ts";
export type { Pod, Volume } from "./pods/pod.ts";
export { findRunning } from "./server/find.ts";
export { containerLogsHandler } from "./server/handlers/logs.ts";
export { errorResponse, type HandlerRequest, respond, respondJson, TEXT } from "./server/http.ts";
export { findRoute, type Route } from "./server/routes.ts";
export { parseManifest } from "./sources/static-pod.ts";
export { volumeFiles } from "./volumes/files.ts";
export type { VolumeMounter } from "./volumes/manager.ts";
export { planVolume, podDirectory } from "./volumes/plan.ts";
