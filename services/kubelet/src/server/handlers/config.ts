import type { KubeletConfig } from "../../config.ts";
import { type Handler, respondJson } from "../http.ts";

const duration = (ms: number): string => `${ms / 1000}s`;

/** /configz: returns the kubelet's configuration, with the field names of KubeletConfiguration (kubelet.config.k8s.io/v1beta1). */
export const configzHandler =
  (config: KubeletConfig): Handler =>
  async (_request, response) => {
    const { authentication, authorization, address, port, healthzAddress, healthzPort } = config.server;
    const { imageCollection: images, logRotation: logs } = config;
    const kubeletconfig = {
      enableServer: port >= 0,
      staticPodPath: config.manifestPath,
      podLogsDir: config.podLogsDirectory,
      syncFrequency: duration(config.syncFrequency_ms),
      fileCheckFrequency: duration(config.fileCheckFrequency_ms),
      address,
      port,
      healthzBindAddress: healthzAddress,
      healthzPort,
      authentication: {
        x509: {},
        webhook: { enabled: authentication.webhook.enabled, cacheTTL: duration(authentication.webhook.cacheTTL_ms) },
        anonymous: { enabled: authentication.anonymous },
      },
      authorization: {
        mode: authorization.mode,
        webhook: {
          cacheAuthorizedTTL: duration(authorization.authorizedTTL_ms),
          cacheUnauthorizedTTL: duration(authorization.unauthorizedTTL_ms),
        },
      },
      crashLoopBackOff: { maxContainerRestartPeriod: duration(config.maxContainerRestartPeriod_ms) },
      imagePullCredentialsVerificationPolicy: config.imageVerification.policy,
      preloadedImagesVerificationAllowlist: config.imageVerification.allowlist,
      imageMinimumGCAge: duration(images.minAge_ms),
      imageMaximumGCAge: duration(images.maxAge_ms),
      imageGCHighThresholdPercent: images.high_percent,
      imageGCLowThresholdPercent: images.low_percent,
      containerLogMaxSize: String(logs.max_bytes),
      containerLogMaxFiles: logs.maxFiles,
      containerLogMonitorInterval: duration(logs.period_ms),
      cgroupRoot: config.cgroupRoot,
      shutdownGracePeriodByPodPriority: config.shutdownSteps.map(({ priority, period_s }) => ({
        priority,
        shutdownGracePeriodSeconds: period_s,
      })),
      clusterDomain: config.clusterDomain,
      clusterDNS: config.clusterDNS,
      nodeStatusUpdateFrequency: duration(config.nodeStatusFrequency_ms),
      nodeLeaseDurationSeconds: config.leaseDuration_s,
      maxPods: config.maxPods,
      podCIDR: config.podCIDRs.join(","),
      resolvConf: config.resolvConf,
      systemReserved: config.systemReserved,
      registerWithTaints: config.registerTaints,
      registerNode: config.registerNode,
      featureGates: { WatchListClient: config.consistentPodList },
      enableDebuggingHandlers: true,
      enableSystemLogHandler: true,
      enableSystemLogQuery: config.enableSystemLogQuery,
    };
    respondJson(response, { kubeletconfig });
  };
