import type { Clock } from "@flotilla/base";

/** What upstream's aggregator starts in several parts. Ours starts all of it at once. */
export const AGGREGATOR_HOOKS = [
  "start-kube-aggregator-informers",
  "apiservice-status-local-available-controller",
  "apiservice-status-remote-available-controller",
  "apiservice-registration-controller",
  "apiservice-discovery-controller",
  "kube-apiserver-autoregistration",
  "apiservice-openapi-controller",
  "apiservice-openapiv3-controller",
] as const;

/**
 * The parts of the server's start, in upstream's order. Each has the name of upstream's post-start hook that does the same work, because
 * monitoring asks for `/readyz/poststarthook/NAME`, and `/readyz?exclude=poststarthook/NAME`. Hooks whose work this server doesn't have
 * are not listed.
 */
const POST_START_HOOKS = [
  "start-apiserver-admission-initializer",
  "generic-apiserver-start-informers",
  "priority-and-fairness-config-consumer",
  "start-apiextensions-informers",
  "start-apiextensions-controllers",
  "crd-informer-synced",
  "start-system-namespaces-controller",
  "start-cluster-authentication-info-controller",
  "storage-readiness",
  "start-legacy-token-tracking-controller",
  "start-service-ip-repair-controllers",
  "rbac/bootstrap-roles",
  "scheduling/bootstrap-system-priority-classes",
  "priority-and-fairness-config-producer",
  "bootstrap-controller",
  "start-kubernetes-service-cidr-controller",
  ...AGGREGATOR_HOOKS,
] as const;

type PostStartHook = (typeof POST_START_HOOKS)[number];

/** Remembers which parts of the start are finished. */
export class PostStartHooks {
  readonly names: readonly PostStartHook[] = POST_START_HOOKS;
  private readonly finished = new Set<PostStartHook>();
  private readonly clock: Clock;
  private readonly graceDeadline_ms: number;

  /** @param grace_ms for so long, an unfinished start doesn't mean that the server must be started again */
  constructor(clock: Clock, grace_ms: number) {
    this.clock = clock;
    this.graceDeadline_ms = clock.monotonic() + grace_ms;
  }

  finish(...hooks: PostStartHook[]): void {
    for (const hook of hooks) this.finished.add(hook);
  }

  isFinished(hook: PostStartHook): boolean {
    return this.finished.has(hook);
  }

  /** Whether the hook is finished, or still has time for that. */
  isLive(hook: PostStartHook): boolean {
    return this.isFinished(hook) || this.clock.monotonic() < this.graceDeadline_ms;
  }
}
