export { buildHostConfig, type HostConfig, type LearnerOptions } from "./config.ts";
export { HostLabEnvironment } from "./host/host-environment.ts";
export { checkLearnerCluster } from "./host/learner-cluster.ts";
