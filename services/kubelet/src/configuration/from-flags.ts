import { readFileSync } from "node:fs";
import { availableParallelism, hostname } from "node:os";
import { unlessErrorCode } from "@flotilla/base";
import { type BaseDeps, FlagError, type Flags, isOn, readTlsPolicy } from "@flotilla/process";
import { certificateFile } from "../bootstrap/bootstrap.ts";
import { servingCertificate } from "../bootstrap/serving.ts";
import type { KubeletConfig } from "../config.ts";
import { parseThresholds } from "../eviction/thresholds.ts";
import type { KUBELET_FLAGS } from "../flags.ts";
import { VERIFICATION_POLICIES } from "../images/pull-records.ts";
import { firstAddress } from "../node/machine-info.ts";
import { parseTaint, UNINITIALIZED } from "../node/registration.ts";
import { shutdownSteps } from "../node/shutdown.ts";
import { bytes } from "../pods/quantity.ts";
import { startsFor } from "../starts/slots.ts";

export type KubeletFlags = Flags<typeof KUBELET_FLAGS>;

const readFile = (path: string): string => readFileSync(path, "utf8");

/**
 * Builds the configuration from the flags. Generates a serving certificate if they specify none.
 * @throws FlagError if a flag has an invalid value
 */
export async function buildKubeletConfig(
  flags: KubeletFlags,
  deps: BaseDeps,
): Promise<KubeletConfig> {
  const nodeName = (flags["hostname-override"] || hostname()).toLowerCase();
  const nodeIPs = flags["node-ip"].length > 0 ? flags["node-ip"] : [firstAddress()];
  return {
    nodeName,
    nodeIPs,
    reachedByPodNetwork: flags["node-ip-in-pod-network"],
    ...pathSettings(flags),
    ...nodeSettings(flags),
    ...podSettings(flags),
    ...imageSettings(flags),
    enableSystemLogQuery: flags["enable-system-log-query"],
    server: await serverSettings(flags, deps, nodeName, nodeIPs),
  };
}

const pathSettings = (flags: KubeletFlags) => ({
  rootDirectory: flags["root-dir"],
  podLogsDirectory: flags["pod-logs-dir"],
  cniConfDirectory: flags["cni-conf-dir"],
  manifestPath: flags["pod-manifest-path"],
  resolvConf: flags["resolv-conf"],
  hostsFile: flags["hosts-file"],
  confineVolumesTo: flags["confine-volumes-to"],
  secretsInMemory: flags["secrets-in-memory"],
});

const nodeSettings = (flags: KubeletFlags) => ({
  nodeLabels: flags["node-labels"],
  registerTaints: [
    ...flags["register-with-taints"].map(parseTaint),
    ...(flags["cloud-provider"] === "external" ? [UNINITIALIZED] : []),
  ],
  registerNode: flags["register-node"],
  providerID: flags["provider-id"] || undefined,
  podCIDRs: flags["pod-cidr"],
  podRoutes: flags["pod-routes"],
  maxPods: flags["max-pods"],
  nodeCapacity: flags["node-capacity"],
  systemReserved: flags["system-reserved"],
  kubeReserved: flags["kube-reserved"],
  eviction: {
    thresholds: parseThresholds({
      hard: flags["eviction-hard"],
      soft: flags["eviction-soft"],
      softGracePeriod: flags["eviction-soft-grace-period"],
      minimumReclaim: flags["eviction-minimum-reclaim"],
      enforcesAllocatable: enforcesAllocatable(flags),
    }),
    pressureTransitionMs: flags["eviction-pressure-transition-period"],
    softGraceSeconds: flags["eviction-max-pod-grace-period"],
  },
  nodeStatusFrequencyMs: flags["node-status-update-frequency"],
  leaseDurationSeconds: flags["node-lease-duration-seconds"],
  shutdownSteps: shutdownSteps(
    flags["shutdown-grace-period"],
    flags["shutdown-grace-period-critical-pods"],
    flags["shutdown-grace-period-by-pod-priority"],
  ),
});

const podSettings = (flags: KubeletFlags) => ({
  consistentPodList: isOn(flags["feature-gates"]["WatchListClient"]),
  clusterDNS: flags["cluster-dns"],
  clusterDomain: flags["cluster-domain"],
  allowedUnsafeSysctls: flags["allowed-unsafe-sysctls"],
  podPidsLimit: flags["pod-max-pids"],
  seccompDefault: flags["seccomp-default"],
  syncFrequencyMs: flags["sync-frequency"],
  fileCheckFrequencyMs: flags["file-check-frequency"],
  maxContainerRestartPeriodMs: restartPeriodMs(flags["max-container-restart-period"]),
  starts: {
    dir: flags["parallel-starts-dir"],
    count: flags["parallel-starts"] || startsFor(availableParallelism()),
    limitMs: flags["runtime-request-timeout"],
  },
  logRotation: {
    maxBytes: bytes(flags["container-log-max-size"]),
    maxFiles: Math.max(2, flags["container-log-max-files"]),
    periodMs: flags["container-log-monitor-interval"],
  },
  cgroupRoot: flags["cgroup-root"],
  enforcesAllocatable: enforcesAllocatable(flags),
  nodeCgroup: flags["node-cgroup"] || undefined,
  defaultRuntimeHandler: flags["default-runtime-handler"],
  staticPodRuntimeHandler: flags["static-pod-runtime-handler"],
});

/** @throws Error for the reservations, which have no cgroups of their own here */
const enforcesAllocatable = (flags: KubeletFlags): boolean =>
  flags["enforce-node-allocatable"]
    .map((value) => parseChoice("enforce-node-allocatable", value, ["pods", "none"] as const))
    .includes("pods");

const imageSettings = (flags: KubeletFlags) => ({
  serializeImagePulls: flags["serialize-image-pulls"],
  imageVerification: {
    policy: parseChoice(
      "image-pull-credentials-verification-policy",
      flags["image-pull-credentials-verification-policy"],
      VERIFICATION_POLICIES,
    ),
    allowlist: flags["preloaded-images-verification-allowlist"],
  },
  imageCollection: {
    highPercent: flags["image-gc-high-threshold"],
    lowPercent: flags["image-gc-low-threshold"],
    minAgeMs: flags["minimum-image-ttl-duration"],
    maxAgeMs: flags["maximum-image-ttl-duration"],
  },
});

async function serverSettings(
  flags: KubeletFlags,
  deps: BaseDeps,
  nodeName: string,
  nodeIPs: string[],
): Promise<KubeletConfig["server"]> {
  return {
    address: flags.address,
    port: flags.port,
    healthzAddress: flags["healthz-bind-address"],
    healthzPort: flags["healthz-port"],
    authentication: {
      anonymous: flags["anonymous-auth"],
      webhook: {
        enabled: flags["authentication-token-webhook"],
        cacheTTLMs: flags["authentication-token-webhook-cache-ttl"],
      },
    },
    authorization: {
      mode: parseChoice("authorization-mode", flags["authorization-mode"], [
        "AlwaysAllow",
        "Webhook",
      ]),
      authorizedTTLMs: flags["authorization-webhook-cache-authorized-ttl"],
      unauthorizedTTLMs: flags["authorization-webhook-cache-unauthorized-ttl"],
    },
    tls: {
      ...(await loadServingPair(flags, deps, nodeName, nodeIPs)),
      policy: readTlsPolicy(flags),
      clientCA: flags["client-ca-file"]
        ? readClientCA(flags["client-ca-file"], readFile)
        : undefined,
    },
  };
}

async function loadServingPair(
  flags: KubeletFlags,
  deps: BaseDeps,
  nodeName: string,
  nodeIPs: string[],
): Promise<{ cert?: string; key?: string }> {
  if (flags["rotate-server-certificates"]) {
    if (!flags.kubeconfig) throw new FlagError("serverTLSBootstrap needs --kubeconfig");
    const pem = unlessErrorCode(["ENOENT"], () =>
      readFile(certificateFile(flags["cert-dir"], "server")),
    );
    return { cert: pem, key: pem };
  }

  const certFile = flags["tls-cert-file"];
  const keyFile = flags["tls-private-key-file"];
  return certFile && keyFile
    ? { cert: readFile(certFile), key: readFile(keyFile) }
    : servingCertificate(deps, flags["cert-dir"], nodeName, nodeIPs);
}

function parseChoice<const T extends string>(flag: string, text: string, known: readonly T[]): T {
  const found = known.find((each) => each === text);
  if (found !== undefined) return found;
  throw new FlagError(
    `invalid argument ${JSON.stringify(text)} for "--${flag}" flag: ${known.join(", ")} are known`,
  );
}

/**
 * Checks the period against upstream's limits.
 * @throws FlagError unless the period is between 1 and 300 seconds
 */
function restartPeriodMs(periodMs: number): number {
  if (periodMs >= 1_000 && periodMs <= 300_000) return periodMs;
  throw new FlagError(
    'invalid argument for "--max-container-restart-period" flag: must be between 1s and 300s',
  );
}

function readClientCA(path: string, readFile: (path: string) => string): string {
  try {
    return readFile(path);
  } catch (error) {
    throw new Error(`unable to load client CA file ${path}: ${(error as Error).message}`, {
      cause: error,
    });
  }
}
