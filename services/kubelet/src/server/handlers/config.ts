import type { KubeletConfig } from "../../config.ts";
import type { Amount, Threshold } from "../../eviction/thresholds.ts";
import { type Handler, respondJson } from "../http.ts";

const duration = (ms: number): string => `${ms / 1000}s`;

const formatAmount = (amount: Amount): string =>
  "value" in amount ? String(amount.value) : `${Number((amount.fraction * 100).toFixed(6))}%`;

function formatEviction({ eviction }: KubeletConfig) {
  const { thresholds } = eviction;
  const hard = thresholds.filter(({ graceMs }) => graceMs === 0);
  const soft = thresholds.filter(({ graceMs }) => graceMs > 0);
  const bySignal = (some: readonly Threshold[], format: (each: Threshold) => string | undefined) =>
    Object.fromEntries(some.map((each) => [each.signal, format(each)]));

  return {
    evictionHard: bySignal(hard, ({ least }) => formatAmount(least)),
    evictionSoft: bySignal(soft, ({ least }) => formatAmount(least)),
    evictionSoftGracePeriod: bySignal(soft, ({ graceMs }) => duration(graceMs)),
    evictionMinimumReclaim: bySignal(thresholds, ({ reclaim }) => reclaim && formatAmount(reclaim)),
    evictionPressureTransitionPeriod: duration(eviction.pressureTransitionMs),
    evictionMaxPodGracePeriod: eviction.softGraceSeconds,
  };
}

/**
 * Serves /configz, which returns the kubelet's configuration, with the field names of
 * KubeletConfiguration (kubelet.config.k8s.io/v1beta1).
 */
export const configzHandler =
  (config: KubeletConfig): Handler =>
  async (_request, response) => {
    const { authentication, authorization, address, port, healthzAddress, healthzPort } =
      config.server;
    const { imageCollection: images, logRotation: logs } = config;

    const kubeletconfig = {
      enableServer: port >= 0,
      staticPodPath: config.manifestPath,
      podLogsDir: config.podLogsDirectory,
      syncFrequency: duration(config.syncFrequencyMs),
      fileCheckFrequency: duration(config.fileCheckFrequencyMs),
      address,
      port,
      healthzBindAddress: healthzAddress,
      healthzPort,
      authentication: {
        x509: {},
        webhook: {
          enabled: authentication.webhook.enabled,
          cacheTTL: duration(authentication.webhook.cacheTTLMs),
        },
        anonymous: { enabled: authentication.anonymous },
      },
      authorization: {
        mode: authorization.mode,
        webhook: {
          cacheAuthorizedTTL: duration(authorization.authorizedTTLMs),
          cacheUnauthorizedTTL: duration(authorization.unauthorizedTTLMs),
        },
      },
      crashLoopBackOff: { maxContainerRestartPeriod: duration(config.maxContainerRestartPeriodMs) },
      imagePullCredentialsVerificationPolicy: config.imageVerification.policy,
      preloadedImagesVerificationAllowlist: config.imageVerification.allowlist,
      podPidsLimit: config.podPidsLimit ?? -1,
      seccompDefault: config.seccompDefault ?? false,
      serializeImagePulls: config.serializeImagePulls ?? false,
      imageMinimumGCAge: duration(images.minAgeMs),
      imageMaximumGCAge: duration(images.maxAgeMs),
      imageGCHighThresholdPercent: images.highPercent,
      imageGCLowThresholdPercent: images.lowPercent,
      containerLogMaxSize: String(logs.maxBytes),
      containerLogMaxFiles: logs.maxFiles,
      containerLogMonitorInterval: duration(logs.periodMs),
      cgroupRoot: config.cgroupRoot,
      enforceNodeAllocatable: [config.enforcesAllocatable ? "pods" : "none"],
      shutdownGracePeriodByPodPriority: config.shutdownSteps.map(({ priority, periodSeconds }) => ({
        priority,
        shutdownGracePeriodSeconds: periodSeconds,
      })),
      clusterDomain: config.clusterDomain,
      clusterDNS: config.clusterDNS,
      nodeStatusUpdateFrequency: duration(config.nodeStatusFrequencyMs),
      nodeLeaseDurationSeconds: config.leaseDurationSeconds,
      maxPods: config.maxPods,
      podCIDR: config.podCIDRs.join(","),
      resolvConf: config.resolvConf,
      ...formatEviction(config),
      systemReserved: config.systemReserved,
      kubeReserved: config.kubeReserved,
      allowedUnsafeSysctls: config.allowedUnsafeSysctls,
      registerWithTaints: config.registerTaints,
      registerNode: config.registerNode,
      featureGates: { WatchListClient: config.consistentPodList },
      enableDebuggingHandlers: true,
      enableSystemLogHandler: true,
      enableSystemLogQuery: config.enableSystemLogQuery,
    };

    respondJson(response, { kubeletconfig });
  };
