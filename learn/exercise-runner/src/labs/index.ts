export { createLabRunner, type LabRunnerDeps } from "./app.ts";
export { buildHostConfig, HOST_FLAGS, type HostConfig, type LabRunnerConfig } from "./config.ts";
export { HostLabEnvironment } from "./host/host-environment.ts";
