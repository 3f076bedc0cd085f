import { readFileSync } from "node:fs";
import { release } from "node:os";
import {
  buildSpec,
  type ClusterRecord,
  type ClusterSpec,
  type ClusterStatus,
  DEFAULT_NETWORK,
  getTemporaryDirectory,
  type Install,
  type Layout,
  listAllRanges,
  mergeDocuments,
  usesHostDocker,
} from "@flotilla/cluster-spec";
import type { Steps } from "@flotilla/control";
import type { Docker } from "@flotilla/supervisor";
import type { Cluster } from "../../cluster/index.ts";
import type { ParsedRequest } from "../../config/index.ts";
import {
  type DockerFacts,
  diagnose,
  dockerProblem,
  type Finding,
  formatFinding,
  inspectDocker,
  inspectHost,
  isProblem,
} from "../../doctor/index.ts";
import { clusterRanges, routedRanges } from "../../egress/index.ts";
import { dockerCgroupProblem, dockerResourceProblem } from "../../nodes/index.ts";

export interface PreflightDeps {
  install: Install;
  isRoot: boolean;
  /** The address at which the API listens on the host. */
  bindAddress: string;
  /** Whether the nodes are the containers of a Compose project, rather than namespaces. */
  hasContainerNodes: boolean;
  connectDocker: (endpoint: string) => Docker;
}

interface PlannedCluster extends ClusterRecord {
  /** Why the runtime was chosen. Empty if the user chose it. */
  runtimeNote: string;
  findings: Finding[];
}

/**
 * Chooses the runtime and the CIDRs of a new cluster to suit this host, and checks the host for it.
 * It changes nothing.
 * @param reserved more CIDRs to avoid
 * @throws SpecError
 */
export async function planCluster(
  layout: Layout,
  requested: ParsedRequest,
  deps: PreflightDeps,
  reserved: readonly string[] = [],
): Promise<PlannedCluster> {
  const { dockerEndpoint = "" } = requested;
  const document = mergeDocuments(requested);
  const requestedRuntime = document.runtime;
  const mayUseDocker = (requestedRuntime ?? "docker") === "docker";
  const [docker, routes] = await Promise.all([
    mayUseDocker && !deps.hasContainerNodes ? inspectHostDocker(dockerEndpoint, deps) : undefined,
    routedRanges(),
  ]);

  const takenCidrs = [
    ...routes,
    ...reserved,
    ...clusterRanges(layout.home),
    ...clusterRanges(getTemporaryDirectory(layout.home)),
    // The default CIDRs stay free for the user's next cluster.
    ...(layout.isTemporary ? listAllRanges(DEFAULT_NETWORK) : []),
  ];
  const spec = buildSpec(document, { dockerEndpoint, takenCidrs });
  if (mayUseDocker && deps.hasContainerNodes) spec.dockerInNodes = true;

  const dockerStatus: ClusterStatus = {};
  if (docker?.state === "running") {
    dockerStatus.dockerRootDir = docker.engine.rootDir;
    dockerStatus.dockerCgroupProblem = dockerCgroupProblem(docker.engine.cgroupDriver);
  }
  const noDocker =
    docker &&
    (dockerProblem(docker, deps.isRoot)?.message ??
      dockerResourceProblem({ spec, status: dockerStatus }));
  if (noDocker && !requestedRuntime) spec.runtime = "process";

  const facts = await inspectHost({
    ...deps,
    path: deps.install.path,
    layout,
    spec,
    isRunning: false,
    docker,
  });
  const engineLocation = spec.dockerInNodes ? "an engine on each node" : `at ${dockerEndpoint}`;
  return {
    spec,
    status: usesHostDocker(spec) ? dockerStatus : {},
    runtimeNote: requestedRuntime ? "" : (noDocker ?? engineLocation),
    findings: diagnose(facts),
  };
}

/** Checks the host for an existing cluster. */
export async function checkCluster(
  layout: Layout,
  spec: ClusterSpec,
  isRunning: boolean,
  deps: PreflightDeps,
  runningNodes: ClusterSpec["nodes"] = [],
): Promise<Finding[]> {
  const docker = usesHostDocker(spec)
    ? await inspectHostDocker(spec.dockerEndpoint, deps)
    : undefined;
  return diagnose(
    await inspectHost({
      ...deps,
      path: deps.install.path,
      layout,
      spec,
      isRunning,
      docker,
      runningNodes,
    }),
  );
}

/**
 * Reports the host's problems as warnings. No finding is fatal for an existing cluster, because
 * parts of it may still work.
 */
export async function warnAboutHost(
  { layout, state }: Cluster,
  deps: PreflightDeps,
  steps: Steps,
): Promise<void> {
  reportProblems(await checkCluster(layout, state.spec, state.desired === "running", deps), steps);
}

export function reportProblems(findings: readonly Finding[], steps: Steps): void {
  for (const finding of findings.filter(isProblem)) {
    steps.info(`Warning: ${formatFinding(finding)}`);
  }
}

function inspectHostDocker(endpoint: string, deps: PreflightDeps): Promise<DockerFacts> {
  const local = { kernel: release(), mounts: readFileSync("/proc/self/mountinfo", "utf8") };
  return inspectDocker(endpoint, deps.connectDocker(endpoint), local);
}
