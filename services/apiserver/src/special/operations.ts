import type { Authenticator } from "../authn/authenticator.ts";
import type { ServiceAccountTokens } from "../authn/service-account/tokens.ts";
import type { Authorizer } from "../authz/authorizer.ts";
import { proxyOperations } from "../proxy/operation.ts";
import type { Operation, SpecialOperations } from "../registry/dispatch.ts";
import { scale } from "../registry/writes/scale.ts";
import { execOperation } from "../streams/exec-operation.ts";
import type { Forward } from "../streams/forward.ts";
import type { KubeletClient } from "../streams/kubelet-client.ts";
import { logs } from "../streams/logs.ts";
import { portForwardOperation } from "../streams/port-forward.ts";
import type { UsageCollector } from "../usage/collector.ts";
import { usageOperations } from "../usage/operations.ts";
import { connecting, proxying } from "./admit.ts";
import { bindPod } from "./binding.ts";
import { type Component, componentStatusOperations } from "./component-status.ts";
import { evictPod } from "./eviction.ts";
import { reviews } from "./reviews.ts";
import { type Lifetimes, tokenRequest } from "./token.ts";

export interface SpecialDeps {
  authorizer: Authorizer;
  authenticator: Authenticator;
  tokens: ServiceAccountTokens;
  kubelets: KubeletClient;
  forward: Forward;
  usage: UsageCollector;
  /** The components that componentstatuses lists. */
  components: readonly Component[];
  tokenLifetimes: Lifetimes;
}

/** Returns all operations that the generic ones don't cover. */
export function specialOperations(deps: SpecialDeps): SpecialOperations {
  return new Map<string, Operation>([
    ["*/scale", scale],
    ["/pods/binding", bindPod],
    ["/bindings:create", bindPod],
    ["/pods/eviction", evictPod],
    ["/pods/log", logs(deps.kubelets)],
    ["/pods/exec", connecting(deps.authorizer, "PodExecOptions", execOperation(deps.kubelets))],
    ["/pods/attach", connecting(deps.authorizer, "PodAttachOptions", execOperation(deps.kubelets))],
    [
      "/pods/portforward",
      connecting(deps.authorizer, "PodPortForwardOptions", portForwardOperation(deps.kubelets)),
    ],
    ["/serviceaccounts/token", tokenRequest(deps.tokens, deps.tokenLifetimes)],
    ...reviews(deps.authorizer, deps.authenticator),
    ...usageOperations(deps.usage),
    ...componentStatusOperations(deps.components),
    ...proxyOperations(deps.kubelets, deps.forward).map(
      ([path, operation]) => [path, proxying(operation)] as const,
    ),
  ]);
}
