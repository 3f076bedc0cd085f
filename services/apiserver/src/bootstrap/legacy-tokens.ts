import {
  type ConfigMap,
  isNotFound,
  LAST_USED,
  type Secret,
  trackManagedFields,
} from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";
import { Reconciler } from "@flotilla/controller";
import type { ServerContext, SyncedServerContext } from "../registry/context.ts";
import { ensure } from "../registry/ensure.ts";
import { modifyStored } from "../registry/modify-stored.ts";
import { cachedChanges } from "../storage/cached.ts";

const NAMESPACE = "kube-system";
const NAME = "kube-apiserver-legacy-service-account-token-tracking";
const DAY_MS = 24 * 3600_000;
const DAY = /^\d{4}-\d{2}-\d{2}$/;

const formatDay = (timeMs: number): string => rfc3339(timeMs).slice(0, 10);

type LegacyTokenDeps = Pick<ServerContext, "clock" | "log" | "definitions" | "store">;

/**
 * Labels Secrets with the day on which their token was last used (KEP-2799), so that administrators
 * and the controller manager can find unused tokens.
 */
export class LegacyTokenUse {
  private readonly ctx: LegacyTokenDeps;
  /**
   * UIDs of the Secrets that are being labeled, so that many simultaneous requests cause one write.
   */
  private readonly labeling = new Set<string>();

  constructor(ctx: LegacyTokenDeps) {
    this.ctx = ctx;
  }

  /** Labels the Secret in the background, so that the request with the token doesn't wait. */
  note({ metadata }: Secret): void {
    const { uid = "", name = "", namespace = "" } = metadata;
    if (this.isRecent(metadata.labels?.[LAST_USED]) || this.labeling.has(uid)) return;
    this.labeling.add(uid);
    void this.label(namespace, name, uid)
      .catch((error) => {
        if (!isNotFound(error)) {
          this.ctx.log.error("cannot label a service account token with its last use", {
            namespace,
            name,
            error,
          });
        }
      })
      .finally(() => this.labeling.delete(uid));
  }

  /**
   * Returns whether the Secret has the label of today. Another server, whose clock is ahead, may
   * already have written tomorrow's.
   */
  private isRecent(day: string | undefined): boolean {
    const nowMs = this.ctx.clock.now();
    return day === formatDay(nowMs) || day === formatDay(nowMs + DAY_MS);
  }

  private async label(namespace: string, name: string, uid: string): Promise<void> {
    const { ctx } = this;
    const definition = ctx.definitions.get("", "v1", "secrets");
    await modifyStored(ctx, definition, namespace, name, (current) => {
      const { metadata } = current;
      if (metadata.uid !== uid || this.isRecent(metadata.labels?.[LAST_USED])) return undefined;
      const nowMs = ctx.clock.now();
      const labels = { ...metadata.labels, [LAST_USED]: formatDay(nowMs) };
      const labeled = { ...current, metadata: { ...metadata, labels } };
      trackManagedFields(definition, labeled, current, { manager: "kube-apiserver", nowMs });
      return labeled;
    });
  }
}

/**
 * Maintains the ConfigMap that records when token tracking began. A token only counts as unused
 * after it has been tracked for long enough.
 */
export function startLegacyTokenTracking(ctx: SyncedServerContext, signal: AbortSignal): void {
  const definition = ctx.definitions.get("", "v1", "configmaps");

  const controller = new Reconciler(ctx, {
    name: "legacy_token_tracking_controller",
    reconcile: async () => {
      const data = { since: formatDay(ctx.clock.now()) };
      const metadata = { name: NAME, namespace: NAMESPACE };
      if (
        await ensure(ctx, definition, NAMESPACE, {
          kind: "ConfigMap",
          apiVersion: "v1",
          metadata,
          data,
        })
      ) {
        return;
      }

      await modifyStored(ctx, definition, NAMESPACE, NAME, (current) => {
        const known = (current as ConfigMap).data;
        return DAY.test(known?.["since"] ?? "")
          ? undefined
          : { ...current, data: { ...known, ...data } };
      });
    },
  });

  controller.watch(
    cachedChanges(ctx.store, "configmaps", { namespace: NAMESPACE, name: NAME }),
    () => NAME,
  );
  controller.queue.add(NAME);
  controller.start(signal);
}
