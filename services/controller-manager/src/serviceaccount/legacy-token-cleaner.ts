import {
  ConfigMaps,
  INVALID_SINCE,
  listSecretNames,
  Pods,
  type Secret,
  Secrets,
  ServiceAccounts,
} from "@flotilla/api";
import { type Needs, startReconciler } from "../context.ts";
import { tolerateNotFoundOrConflict } from "../shared/tolerate-errors.ts";
import { formatDay, isDay, planLegacyTokens } from "./legacy-token-plan.ts";

/** The ConfigMap in which the API servers record since when they have tracked token use. */
const TRACKING = "kube-apiserver-legacy-service-account-token-tracking";
const PERIOD_MS = 24 * 3600_000;
const KEY = "all";

/** Once a day, invalidates and later deletes unused auto-generated service account tokens. */
export function startLegacyTokenCleaner(
  context: Needs<"client" | "informers", "legacyTokenCleanUpPeriodMs">,
): void {
  const { client, clock, config, informers, log } = context;
  const secrets = informers.informer(Secrets);
  const accounts = informers.informer(ServiceAccounts);
  const pods = informers.informer(Pods);

  const cleaner = startReconciler(context, [secrets, accounts, pods], {
    name: "legacy_service_account_token_cleaner",
    reconcile: async () => {
      const trackedSince = await trackedSinceDay();
      const nowMs = clock.now();
      const periodMs = config.legacyTokenCleanUpPeriodMs;
      const plan = planLegacyTokens(secrets.lister.list(), {
        nowMs,
        periodMs,
        trackedSince,
        findAccount,
        isMounted,
      });
      for (const secret of plan.invalidate) {
        await invalidate(secret, formatDay(nowMs)).catch(skip(secret));
      }
      for (const secret of plan.remove) await remove(secret).catch(skip(secret));
      return { requeueAfterMs: PERIOD_MS };
    },
  });

  /**
   * Returns the day since which the use of tokens has been tracked.
   * @throws Error if the ConfigMap is missing or malformed. The reconciler then retries.
   */
  async function trackedSinceDay(): Promise<string> {
    const { data } = await client.get(ConfigMaps, TRACKING, { namespace: "kube-system" });
    const since = data?.["since"];
    if (!isDay(since)) throw new Error(`the ConfigMap ${TRACKING} has no valid "since" date`);
    return since;
  }

  function findAccount({ metadata }: Secret) {
    const {
      "kubernetes.io/service-account.name": name = "",
      "kubernetes.io/service-account.uid": uid,
    } = metadata.annotations ?? {};
    const account = accounts.lister.get(name, metadata.namespace);
    return account && (!uid || uid === account.metadata.uid) ? account : undefined;
  }

  function isMounted({ metadata: { name = "", namespace = "" } }: Secret): boolean {
    return pods.lister
      .list({ namespace })
      .some(({ spec }) => spec !== undefined && listSecretNames(spec).includes(name));
  }

  async function invalidate({ metadata }: Secret, day: string): Promise<void> {
    const { name = "", namespace = "", uid } = metadata;
    log.info("invalidating an unused service account token", { secret: `${namespace}/${name}` });
    const body = { metadata: { uid, labels: { [INVALID_SINCE]: day } } };
    await tolerateNotFoundOrConflict(
      client.patch(Secrets, name, { type: "merge", body }, { namespace }),
    );
  }

  async function remove({ metadata }: Secret): Promise<void> {
    const { name = "", namespace = "", resourceVersion } = metadata;
    log.info("deleting an unused service account token", { secret: `${namespace}/${name}` });
    await tolerateNotFoundOrConflict(
      client.delete(Secrets, name, { namespace, preconditions: { resourceVersion } }),
    );
  }

  /**
   * Returns an error handler that only logs. A failed update of one token must not block the
   * others. It is retried the next day.
   */
  function skip({ metadata }: Secret) {
    return (error: Error) =>
      log.warn("can't clean up a service account token", {
        secret: `${metadata.namespace}/${metadata.name}`,
        error: error.message,
      });
  }

  cleaner.queue.add(KEY);
}
