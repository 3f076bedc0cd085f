import { existsSync } from "node:fs";
import type { Clock, Logger } from "@flotilla/base";
import {
  type ClusterRecord,
  type ClusterSpec,
  getDistribution,
  getFamilies,
  type Layout,
  mergeDocuments,
  type Release,
  SpecError,
  validateSpec,
} from "@flotilla/cluster-spec";
import type { Steps } from "@flotilla/control";
import { claimSharedImages } from "../../cluster/index.ts";
import {
  checkFlags,
  hasNodePrograms,
  installRelease,
  listNewMounts,
  type ParsedRequest,
  type RegistryAccess,
  requireHostAccess,
} from "../../config/index.ts";
import { type Finding, formatFinding } from "../../doctor/index.ts";
import {
  checkResources,
  chooseNodeStorage,
  type Driver,
  ENGINE_POOLS,
  thisHost,
} from "../../nodes/index.ts";
import { ensureRegistryBinary } from "../../registry/index.ts";
import type { RangeClaims } from "../range-claims.ts";
import { waitForControlPlaneContainers } from "./container-checks.ts";
import { type PreflightDeps, planCluster, reportProblems } from "./preflight.ts";

export interface UpDeps extends PreflightDeps {
  clock: Clock;
  log: Logger;
  driver: Driver;
  registries: RegistryAccess;
}

interface CreateOptions {
  requested: ParsedRequest;
  rangeClaims: RangeClaims;
  steps: Steps;
}

/**
 * Chooses the spec of a new cluster, checks that this host can run it, and records what the host
 * offers.
 */
export async function createSpec(
  layout: Layout,
  deps: UpDeps,
  options: CreateOptions,
): Promise<ClusterRecord> {
  const { clock, driver, log } = deps;
  const { requested, steps } = options;

  const { spec, status, runtimeNote, findings } = await chooseSpec(layout, deps, options);
  validateSpec(spec);
  requireUsableHost(findings);
  // A temporary cluster only has the mounts of the user's cluster, and those are read-only.
  const mounts = layout.isTemporary ? [] : listNewMounts(spec.nodes);
  requireHostAccess("The cluster file", [...mounts, ...listPrograms(requested)], {
    isAllowed: requested.allowHostAccess,
    steps,
  });

  status.nodeStorage = await chooseNodeStorage(layout, spec, driver.capabilities, log);
  checkResources({ spec, status }, thisHost(layout));
  // Choosing an upstream release may already pull its images.
  claimSharedImages(layout);
  await chooseDistribution(layout, deps, spec, options);

  if (spec.registryPort) {
    await ensureRegistryBinary(layout, deps, { noInstall: requested.noInstall, steps });
  }
  if (!driver.capabilities.managesNodes) await waitForControlPlaneContainers(layout, spec, clock);

  reportChoices({ spec, status }, runtimeNote, steps);
  reportProblems(findings, steps);
  return { spec, status };
}

/**
 * Describes the programs that a cluster file would run on the host. These are upstream's binaries
 * from a directory, which run on the host when their versions and flags are checked.
 */
function listPrograms({ file, patch }: ParsedRequest): string[] {
  const source = patch.upstream ? undefined : file?.upstream;
  return source?.startsWith("/") ? [`running the programs in ${source}`] : [];
}

/** Chooses the runtime, and CIDRs that no other cluster has. */
function chooseSpec(layout: Layout, deps: UpDeps, { requested, rangeClaims }: CreateOptions) {
  const reserved = deps.driver.capabilities.usesHostNetwork ? [] : ENGINE_POOLS;
  const { runtime, upstream, blank } = mergeDocuments(requested);
  // Upstream's kubelet supports only one runtime, and only the process runtime has the components'
  // images.
  const needsProcess = upstream && (blank || hasNodePrograms(upstream));
  const patch = { ...requested.patch };
  if (needsProcess && !runtime) patch.runtime = "process";

  return rangeClaims.choose((claimed) =>
    planCluster(layout, { ...requested, patch }, deps, [...reserved, ...claimed]),
  );
}

/**
 * Installs upstream's binaries if they are requested, and lets the components check their flags.
 */
async function chooseDistribution(
  layout: Layout,
  deps: UpDeps,
  spec: ClusterSpec,
  { requested, steps }: CreateOptions,
): Promise<void> {
  const source = mergeDocuments(requested).upstream;
  if (!source) return checkFlags(spec, deps.install, layout);

  // Without this file, nft lists protocols by number, and a restarted kube-proxy deletes its own
  // rules.
  if (!existsSync("/etc/protocols")) {
    throw new SpecError("upstream's kube-proxy needs /etc/protocols: sudo apt-get install netbase");
  }

  const sources = [source];
  const check = (release: Release) =>
    checkFlags({ ...spec, upstream: { sources, release } }, deps.install, layout);
  spec.upstream = {
    sources,
    release: await installRelease(layout, deps, {
      source,
      steps,
      withNodePrograms:
        spec.blank !== undefined || (hasNodePrograms(source) && canRunUpstreamKubelet(spec, deps)),
      check,
    }),
  };
  steps.info(`Components: ${getDistribution(spec).description}`);
}

/**
 * Returns whether the nodes can run upstream's kubelet. The addon that gives it a pod network only
 * has IPv4. If the nodes are containers, a power failure can only discard a volume's writes with
 * Flotilla's kubelet.
 */
function canRunUpstreamKubelet(
  { runtime, network }: ClusterSpec,
  { isRoot, driver }: UpDeps,
): boolean {
  const hasOnlyIPv4 = !getFamilies(network).includes("IPv6");
  return isRoot && driver.capabilities.managesNodes && runtime === "process" && hasOnlyIPv4;
}

function requireUsableHost(findings: readonly Finding[]): void {
  const errors = findings
    .filter(({ status }) => status === "error")
    .map((finding) => ` ✗ ${formatFinding(finding)}`);
  if (errors.length > 0) throw new Error(`this host can't run the cluster:\n${errors.join("\n")}`);
}

function reportChoices({ spec, status }: ClusterRecord, runtimeNote: string, steps: Steps): void {
  steps.info(`Runtime: ${spec.runtime}${runtimeNote && ` (${runtimeNote})`}`);
  if (status.nodeStorage?.kind === "directory") {
    steps.info(
      `Node disks: none (${status.nodeStorage.reason}), so claims have no size limit, and power failures lose no writes`,
    );
  }
}
