import type { KubeObject } from "@flotilla/api";
import type { Call } from "../command.ts";
import { CommandError, formatError } from "../errors.ts";
import { bool, int, list } from "../flags/flag.ts";
import { cascade, deleteObject } from "../objects/delete.ts";
import { type ResourceInfo, readAll } from "../objects/found.ts";
import { LAST_APPLIED } from "../objects/last-applied.ts";
import type { DryRun } from "../objects/write.ts";
import type { Kind } from "../server/kinds.ts";

export const PRUNE_FLAGS = {
  all: bool("With --prune, consider all objects instead of those that match a selector."),
  cascade,
  "grace-period": int(
    "The termination grace period of pruned pods, in seconds. -1 uses the pod's own.",
    -1,
  ),
  prune: bool(
    "Delete objects that were applied before, but aren't in the files any more. Needs -l or --all.",
  ),
  "prune-allowlist": list(
    "The kinds that --prune may delete, as GROUP/VERSION/KIND. Use core for the core API group.",
  ),
};

/** The kinds that are pruned without --prune-allowlist. */
const DEFAULT_KINDS = [
  ...[
    "core/v1/ConfigMap",
    "core/v1/Endpoints",
    "core/v1/PersistentVolumeClaim",
    "core/v1/Pod",
    "core/v1/ReplicationController",
  ],
  ...[
    "core/v1/Secret",
    "core/v1/Service",
    "batch/v1/Job",
    "batch/v1/CronJob",
    "networking.k8s.io/v1/Ingress",
    "apps/v1/DaemonSet",
  ],
  ...[
    "apps/v1/Deployment",
    "apps/v1/ReplicaSet",
    "apps/v1/StatefulSet",
    "core/v1/Namespace",
    "core/v1/PersistentVolume",
  ],
];

const DEPRECATED =
  "Deprecated: kubectl apply will no longer prune non-namespaced resources by default when used with the --namespace flag in a future release. To preserve the current behaviour, list the resources you want to target explicitly in the --prune-allowlist flag.";

export interface PruneFlags {
  readonly all: boolean;
  readonly cascade: string;
  readonly "dry-run": DryRun;
  readonly "grace-period": number;
  readonly prune: boolean;
  readonly "prune-allowlist": readonly string[];
  readonly selector: string;
  readonly "server-side": boolean;
}
type PruneCall = Pick<Call, "kinds" | "server" | "env" | "printErr"> & {
  readonly flags: PruneFlags;
};

/**
 * Checks that --prune, --all, --selector and --server-side can be used together as given.
 * @throws CommandError if the flags conflict
 */
export function checkPrune({ all, selector, prune, "server-side": serverSide }: PruneFlags): void {
  if (all && selector !== "") {
    throw new CommandError("cannot set --all and --selector at the same time");
  }
  if (!prune) return;
  if (!all && selector === "") {
    throw new CommandError(
      "all resources selected for prune without explicitly passing --all. To prune all resources, pass the --all flag. If you did not mean to prune all resources, specify a label selector",
    );
  }
  if (serverSide) {
    throw new CommandError(
      "--prune is in alpha and doesn't currently work on objects created by server-side apply",
    );
  }
}

/**
 * Resolves the kinds in --prune-allowlist.
 * @throws CommandError
 */
export async function prunedKinds({ kinds, flags }: PruneCall): Promise<Kind[]> {
  const given = flags["prune-allowlist"];
  const found: Kind[] = [];
  for (const name of given.length > 0 ? given : DEFAULT_KINDS) {
    const parts = name.split("/");
    if (parts.length !== 3) {
      throw new CommandError(
        `invalid GroupVersionKind format: ${name}, please follow <group/version/kind>`,
      );
    }
    const [group, version, kind] = parts as [string, string, string];
    const known = await kinds.ofObject(
      group === "core" || group === "" ? version : `${group}/${version}`,
      kind,
    );
    if (!known) {
      throw new CommandError(
        `no matches for kind ${JSON.stringify(kind)} in version ${JSON.stringify(`${group === "core" ? "" : `${group}/`}${version}`)}`,
      );
    }
    found.push(known);
  }
  return found;
}

/**
 * Deletes previously applied objects that are no longer in the manifests.
 * @param namespaces the namespaces of the applied objects
 * @param report called for each pruned object
 */
export async function prune(
  call: PruneCall,
  kinds: readonly Kind[],
  applied: readonly KubeObject[],
  namespaces: ReadonlySet<string>,
  report: (object: KubeObject, operation: string) => void,
): Promise<void> {
  const { flags, server } = call;
  if (flags["prune-allowlist"].length === 0) {
    call.printErr(`${logHeader(call)} prune.go:71] ${DEPRECATED}\n`);
  }

  const kept = new Set(applied.map(({ metadata: { uid } }) => uid));
  const namespacedTargets = kinds
    .filter(({ namespaced }) => namespaced)
    .flatMap((kind) => [...namespaces].map((namespace) => ({ kind, namespace })));
  const global = kinds
    .filter(({ namespaced }) => !namespaced)
    .map((kind) => ({ kind, namespace: undefined }));

  for (const target of [...namespacedTargets, ...global]) {
    const { found, errors } = await readAll(server, [
      { type: "many", ...target, selection: { labelSelector: flags.selector } },
    ]);
    const old = found.filter(
      ({ object: { metadata } }) =>
        metadata.annotations?.[LAST_APPLIED] !== undefined && !kept.has(metadata.uid),
    );

    try {
      if (errors.length > 0) throw errors[0];
      for (const each of old) await pruneOne(call, each, report);
    } catch (error) {
      const { group, version, kind } = target.kind;
      const scope = target.namespace === undefined ? "nonNamespaced" : "namespaced";
      throw new CommandError(
        `error pruning ${scope} object ${group}/${version}, Kind=${kind}: ${formatError(error)}`,
        1,
        { cause: error },
      );
    }
  }
}

async function pruneOne(
  { server, flags }: PruneCall,
  found: ResourceInfo,
  report: (object: KubeObject, operation: string) => void,
): Promise<void> {
  if (flags["dry-run"] !== "client") {
    await deleteObject(server, found, { ...flags, graceSeconds: flags["grace-period"] });
  }
  report(found.object, "pruned");
}

/** Returns the header of a klog warning, because upstream logs with klog here. */
function logHeader({ env: { clock } }: PruneCall): string {
  const now = new Date(clock.now()).toISOString();
  return `W${now.slice(5, 7)}${now.slice(8, 10)} ${now.slice(11, -1)}000       1`;
}
