import type { APIService, KubeObject } from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";
import { Reconciler, selfKey } from "@flotilla/controller";
import { isEstablished } from "../extensions/status.ts";
import type { SyncedServerContext } from "../registry/context.ts";
import { ensure } from "../registry/ensure.ts";
import { cachedEvents, cachedObject, cachedObjects } from "../storage/cached.ts";
import { getCache, getStorageKey } from "../storage/keys.ts";
import { AGGREGATOR_GROUP, builtinPriority, CUSTOM_PRIORITY } from "./priorities.ts";

const MANAGED_LABEL = "kube-aggregator.kubernetes.io/automanaged";

/**
 * Groups that this server only serves until an addon for them is installed. They get no APIService,
 * since Helm and `kubectl create` fail to install an addon whose APIService already exists.
 */
const LEFT_TO_ADDONS = new Set(["metrics.k8s.io"]);

/**
 * Maintains an APIService for each locally served group and version (kube-aggregator's autoregister
 * controller). The APIServices of built-in groups are created once, at startup. The APIServices of
 * custom resources follow their CRDs.
 */
export function startLocalServices(ctx: SyncedServerContext, signal: AbortSignal): void {
  const { store } = ctx;
  const definition = ctx.definitions.get(AGGREGATOR_GROUP, "v1", "apiservices");
  const builtinKinds = ctx.definitions
    .all()
    .filter(({ custom, group }) => !custom && group !== AGGREGATOR_GROUP);
  const builtin = new Map(
    builtinKinds.map(({ group, version }) => [`${version}.${group}`, { group, version }]),
  );
  const created = new Set<string>();

  const controller = new Reconciler(ctx, {
    name: "local-apiservices",
    reconcile: async (name) => {
      const of = builtin.get(name);
      if (of) {
        // If a user deletes the APIService of a built-in group, it isn't recreated.
        if (created.has(name)) return;
        if (LEFT_TO_ADDONS.has(of.group)) {
          await removeManaged(name);
        } else {
          await ensure(
            ctx,
            definition,
            "",
            localService(of, builtinPriority(of.group, of.version), "onstart", ctx.clock.now()),
          );
        }
        created.add(name);
        return;
      }

      const custom = cachedObjects(store, "customresourcedefinitions")
        .filter(isEstablished)
        .flatMap(servedVersions);
      const served = custom.find((each) => getApiServiceName(each) === name);
      if (served) {
        await ensure(
          ctx,
          definition,
          "",
          localService(served, CUSTOM_PRIORITY, "true", ctx.clock.now()),
        );
      } else {
        await removeManaged(name);
      }
    },
  });

  /** Deletes an auto-managed APIService. The APIServices of extension servers are never deleted. */
  async function removeManaged(name: string): Promise<void> {
    const api = cachedObject(store, "apiservices", "", name);
    if (api?.metadata.labels?.[MANAGED_LABEL] === undefined || api.spec?.service) return;
    const entry = getCache(ctx, definition).get(getStorageKey(definition, "", name));
    if (entry) await store.remove(entry.key, entry.revision);
  }

  for (const name of builtin.keys()) controller.queue.add(name);
  controller.watch(cachedEvents(store, "customresourcedefinitions"), (crd) =>
    servedVersions(crd).map(getApiServiceName),
  );
  // If a user-created APIService for a CRD's group is deleted, the auto-managed one is recreated.
  controller.watch(cachedEvents(store, "apiservices"), selfKey, { on: ["add", "delete"] });
  controller.start(signal);
}

interface GroupVersion {
  group: string;
  version: string;
}

const getApiServiceName = ({ group, version }: GroupVersion): string => `${version}.${group}`;

const servedVersions = ({
  spec,
}: {
  spec: { group: string; versions: { name: string; served: boolean }[] };
}): GroupVersion[] =>
  spec.versions
    .filter(({ served }) => served)
    .map(({ name }) => ({ group: spec.group, version: name }));

function localService(
  { group, version }: GroupVersion,
  priority: { group: number; version: number },
  managed: "onstart" | "true",
  nowMs: number,
): KubeObject & APIService {
  const condition = {
    lastTransitionTime: rfc3339(nowMs),
    message: "Local APIServices are always available",
    reason: "Local",
    status: "True",
    type: "Available",
  };
  return {
    kind: "APIService",
    apiVersion: `${AGGREGATOR_GROUP}/v1`,
    metadata: { name: getApiServiceName({ group, version }), labels: { [MANAGED_LABEL]: managed } },
    spec: {
      ...(group === "" ? {} : { group }),
      version,
      groupPriorityMinimum: priority.group,
      versionPriority: priority.version,
    },
    status: { conditions: [condition] },
  };
}
