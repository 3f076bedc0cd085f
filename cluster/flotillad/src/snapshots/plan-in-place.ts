// Decides what a restore in place writes to the running etcd, and which files it replaces. Pure.

import { isDeepStrictEqual } from "node:util";
import {
  type EndpointSlice,
  isConditionTrue,
  jsonText,
  type KubeObject,
  type Node,
  type PersistentVolume,
  type Pod,
  PROVISIONED_BY,
  type Service,
} from "@flotilla/api";
import { UsageError } from "@flotilla/control/errors.ts";
import type { KeyLine } from "@flotilla/rpc/etcd/key-lines";
import { decodeObject, editObjects, getKeyPath, listObjects } from "./objects.ts";
import { markNotReady } from "./restored-keys.ts";

/** Thrown when only a reboot could restore the snapshot. The message says why. */
export class NotInPlaceError extends UsageError {
  override name = "NotInPlaceError";
}

export interface PlanInput {
  saved: readonly KeyLine[];
  live: readonly KeyLine[];
  /** The namespace to restore, or "" for the whole cluster. */
  namespace: string;
  /** Whether an experiment has switched kube-proxy's mode, which a restore keeps. */
  keepsProxy: boolean;
  nowMs: number;
}

export interface InPlacePlan {
  /** The keys to delete, before any are put. */
  deletes: Buffer[];
  puts: KeyLine[];
  /** The pod and volume directories to replace, relative to a node's root. "*" matches any name. */
  directories: string[];
  /** The nodes whose kubelets know a pod that is replaced, or will get one. */
  nodes: string[];
  /** The UIDs of the restored pods that were Ready. */
  readyPods: string[];
}

interface Entry {
  line: KeyLine;
  /** The key's path, as `getKeyPath` returns it. */
  path: string;
  /** The decoded value. Undefined if it is encrypted, or if another client of etcd wrote it. */
  object: KubeObject | undefined;
  /**
   * The namespace that the object belongs to, even if it is cluster-scoped. "" if there is none.
   */
  owner: string;
}

/**
 * What a restore in place does with a key:
 * - "restore": it gets its saved value, or is deleted
 * - "keep": it describes something that keeps running
 * - "compare": something that keeps running was built from it, so it must not have changed
 */
type Treatment = "restore" | "keep" | "compare";

export const VOLUME_DIRECTORIES = "var/lib/volumes/*";
const SYSTEM_NAMESPACES = ["kube-system", "kube-node-lease"];
const SYSTEM_STATE = /^(leases|events|endpointslices|services\/endpoints|controllerrevisions)\//;
const PROXY_OBJECTS = /^(daemonsets|configmaps)\/kube-system\/(kube-proxy|flotilla-addons)$/;
/**
 * The key prefix of the helper pods that delete volumes. See
 * services/controller-manager/src/local-volumes/removal.ts.
 */
const DELETION_POD = "pods/kube-system/helper-pod-delete-";
const PROVISIONED_PATH = /^\/var\/lib\/volumes\/\w[-.\w]*$/;
/** The annotations that differ after an object is changed and changed back. */
const REVISION_ANNOTATIONS = ["deprecated.daemonset.template.generation"];

/**
 * Plans the changes that restore a snapshot while the nodes keep running.
 * @throws NotInPlaceError
 */
export function planInPlace(input: PlanInput): InPlacePlan {
  const { namespace, nowMs } = input;
  const saved = indexEntries(input.saved);
  const live = indexEntries(input.live, saved);
  const isRestored = (entry: Entry) => chooseTreatment(entry, input) === "restore";

  if (namespace) {
    requireUnclaimed(saved, live, namespace);
  } else {
    requireSameSystem(saved, live, input);
  }

  const before = [...live.values()].filter(isRestored);
  const after = [...saved.values()].filter(isRestored);
  const pods = filterByResource<Pod>([...before, ...after], "pods");
  const volumes = filterByResource<PersistentVolume>([...before, ...after], "persistentvolumes");
  for (const pod of pods) requireReplaceable(pod, namespace);
  const volumeDirectories = volumes.flatMap((volume) => locateVolume(volume, namespace));

  return {
    ...planWrites(before, after, nowMs),
    directories: [
      ...new Set([
        ...pods.map(({ metadata }) => `var/lib/kubelet/pods/${metadata.uid}`),
        ...(namespace ? volumeDirectories : [VOLUME_DIRECTORIES]),
      ]),
    ],
    nodes: [...new Set(pods.map(({ spec }) => spec?.nodeName ?? "").filter(Boolean))],
    readyPods: filterByResource<Pod>(after, "pods")
      .filter(isReady)
      .map(({ metadata }) => metadata.uid)
      .filter((uid) => typeof uid === "string"),
  };
}

function planWrites(before: readonly Entry[], after: readonly Entry[], nowMs: number) {
  const live = new Map(before.map((entry) => [getId(entry), entry]));
  const saved = new Map(after.map((entry) => [getId(entry), entry]));

  // A watcher must see an object with another UID as a new one.
  const deleted = before.filter((entry) => {
    const other = saved.get(getId(entry));
    return !other || other.object?.metadata.uid !== entry.object?.metadata.uid;
  });

  // Events aren't brought back, because they would never expire without their leases.
  const lines = after
    .filter(({ path }) => !path.startsWith("events/"))
    .map((entry) => keepNodeStatus(entry, live.get(getId(entry))))
    .sort((a, b) => a.createRevision - b.createRevision);
  const unready = editObjects<Pod>(lines, "pods/", (pod) => markNotReady(pod, nowMs));
  const puts = editObjects(unready, "endpointslices/", markEndpointsNotReady).filter(
    (line) => !live.get(getId({ line }))?.line.value.equals(line.value),
  );

  const leased = puts.find(({ lease }) => lease !== "0");
  if (leased) throw new NotInPlaceError(`the key ${leased.key} of etcd had a lease`);
  return { deletes: deleted.map(({ line }) => line.key), puts };
}

/**
 * Marks the endpoints of a controller-managed slice as not ready. Otherwise the proxies would send
 * requests to the pods' old addresses until the controller has started.
 */
function markEndpointsNotReady({ metadata, endpoints }: EndpointSlice): void {
  const manager = metadata.labels?.["endpointslice.kubernetes.io/managed-by"];
  if (manager !== "endpointslice-controller.k8s.io") return;
  for (const endpoint of endpoints ?? []) {
    endpoint.conditions = { ...endpoint.conditions, ready: false, serving: false };
  }
}

/**
 * Gives a saved Node its live status. The node doesn't reboot, so only its labels, taints and the
 * like go back.
 */
function keepNodeStatus({ line, path, object }: Entry, live: Entry | undefined): KeyLine {
  if (!path.startsWith("minions/") || !object) return line;
  return { ...line, value: Buffer.from(jsonText({ ...object, status: live?.object?.["status"] })) };
}

function chooseTreatment(entry: Entry, { namespace, keepsProxy }: PlanInput): Treatment {
  const { line, path, object, owner } = entry;
  if (namespace) return owner === namespace ? "restore" : "keep";

  if (path.startsWith("masterleases/") || line.key.toString() === "compact_rev_key") return "keep";
  // The controller manager creates its accounts when it first needs them.
  if (!SYSTEM_NAMESPACES.includes(owner) || path.startsWith("serviceaccounts/")) return "restore";

  const isManagedPod = path.startsWith("pods/") && object?.metadata.ownerReferences?.length;
  const isProxy = keepsProxy && PROXY_OBJECTS.test(path);
  return SYSTEM_STATE.test(path) || isManagedPod || isProxy ? "keep" : "compare";
}

type Entries = ReadonlyMap<string, Entry>;

function requireSameSystem(saved: Entries, live: Entries, input: PlanInput): void {
  for (const [id, entry] of [...saved, ...live]) {
    const { path, owner } = entry;
    const [a, b] = [saved.get(id), live.get(id)];

    const isChanged = path.startsWith("minions/")
      ? a?.object?.metadata.uid !== b?.object?.metadata.uid
      : chooseTreatment(entry, input) === "compare" &&
        !isDeepStrictEqual(getIntent(a), getIntent(b));
    if (isChanged) throw new NotInPlaceError(`${describePath(path)} has changed`);

    if (path.startsWith("persistentvolumes/") && SYSTEM_NAMESPACES.includes(owner)) {
      throw new NotInPlaceError(`${owner} has a PersistentVolume`);
    }
  }

  // The agents know better whether static pods run.
  const unready = [...live.values()].find(({ path, object }) => {
    const isAddon = path.startsWith("pods/kube-system/") && !isStatic(object as Pod);
    const hasSucceeded = (object as Pod | undefined)?.status?.phase === "Succeeded";
    return (isAddon || path.startsWith("minions/")) && !isReady(object as Pod) && !hasSucceeded;
  });
  if (unready) throw new NotInPlaceError(`${describePath(unready.path)} is not Ready`);
}

/** Returns what a user has asked for, without what records how that came about. */
function getIntent(entry: Entry | undefined): unknown {
  if (!entry?.object) return entry?.line.value;

  const { status, metadata, ...rest } = entry.object;
  const { managedFields, generation, annotations = {}, ...identity } = metadata;
  const kept = Object.entries(annotations).filter(([key]) => !REVISION_ANNOTATIONS.includes(key));
  return { ...rest, metadata: { ...identity, annotations: Object.fromEntries(kept) } };
}

/**
 * Checks that a namespace can be restored on its own. Another namespace may have got a Service's
 * address or port, or a volume, in the meantime.
 */
function requireUnclaimed(saved: Entries, live: Entries, namespace: string): void {
  if (SYSTEM_NAMESPACES.includes(namespace)) {
    throw new NotInPlaceError("the cluster's own components need it");
  }
  if (![...saved.values()].some(({ path }) => path === `namespaces/${namespace}`)) {
    throw new NotInPlaceError("the snapshot has no such namespace");
  }

  for (const [id, { path, owner }] of saved) {
    const current = live.get(id)?.owner ?? owner;
    // A Service of the namespace may give up an address that was another's, but a volume has data.
    const isMoved =
      owner === namespace || (current === namespace && path.startsWith("persistentvolumes/"));
    if (isMoved && current !== owner) {
      throw new NotInPlaceError(`${path} now belongs to ${current || "no namespace"}`);
    }
  }

  const own = [...saved.values(), ...live.values()].filter(({ owner }) => owner === namespace);
  const claims = own.flatMap(listClaims);
  for (const entry of live.values()) {
    const shared = listClaims(entry).find((claim) =>
      claims.some((other) => overlaps(claim, other)),
    );
    if (shared && entry.owner !== namespace) {
      throw new NotInPlaceError(`${describePath(entry.path)} also uses ${shared}`);
    }
  }
}

/** Returns the directories, addresses and ports that only one object may use. */
function listClaims({ path, object }: Entry): string[] {
  if (path.startsWith("persistentvolumes/") && object) {
    return [getVolumePath(object as PersistentVolume) ?? []].flat();
  }
  // It is about to delete the directory.
  if (path.startsWith(DELETION_POD)) {
    return (object as Pod).spec?.containers[0]?.command?.slice(-1) ?? [];
  }
  if (!path.startsWith("services/specs/") || !object) return [];

  const { spec, status } = object as Service;
  return [
    ...(spec?.ports ?? [])
      .filter(({ nodePort }) => nodePort)
      .map(({ nodePort }) => `the node port ${nodePort}`),
    ...(status?.loadBalancer?.ingress ?? [])
      .filter(({ ip }) => ip)
      .map(({ ip }) => `the address ${ip}`),
  ];
}

const overlaps = (a: string, b: string): boolean =>
  `${a}/`.startsWith(`${b}/`) || `${b}/`.startsWith(`${a}/`);

const getVolumePath = ({ spec }: PersistentVolume): string | undefined =>
  spec?.hostPath?.path ?? spec?.local?.path;

/**
 * Returns whether a namespace or a volume is being deleted. A deletion that is under way could go
 * on after the restore.
 */
export const isDeleting = (live: readonly KeyLine[], namespace: string): boolean =>
  live.some((line) => getKeyPath(line).startsWith(DELETION_POD)) ||
  listObjects<KubeObject>(live, "namespaces").some(
    ({ metadata }) => metadata.deletionTimestamp && ["", metadata.name].includes(namespace),
  );

function requireReplaceable(pod: Pod, namespace: string): void {
  const { metadata, spec } = pod;
  const refuse = (problem: string) => {
    throw new NotInPlaceError(`the pod ${metadata.namespace}/${metadata.name} ${problem}`);
  };

  if (isStatic(pod) || !/^\w[-\w]*$/.test(metadata.uid ?? "")) refuse("is a static pod");
  // Their drivers would never learn that the pod is gone.
  if (spec?.resourceClaims?.length) refuse("has a ResourceClaim");
  if (spec?.volumes?.some(({ csi }) => csi)) refuse("has a CSI volume");
  // The restore of a cluster compares the nodes' files.
  if (namespace && spec?.volumes?.some(({ hostPath, nfs }) => hostPath || nfs)) {
    refuse("has a volume that other namespaces may share");
  }
}

/** Returns the directory of a volume of the default StorageClass, relative to its node's. */
function locateVolume(volume: PersistentVolume, namespace: string): string[] {
  const { metadata, spec } = volume;
  const path = getVolumePath(volume);
  if (path && metadata.annotations?.[PROVISIONED_BY] && PROVISIONED_PATH.test(path)) {
    return [path.slice(1)];
  }

  if (spec?.claimRef && (namespace || spec.csi)) {
    throw new NotInPlaceError(
      `the PersistentVolume ${metadata.name} is not of the default StorageClass`,
    );
  }
  return [];
}

/**
 * Decodes etcd's keys into entries, by their IDs.
 * @param known has entries whose objects needn't be decoded again if their values are the same
 */
function indexEntries(lines: readonly KeyLine[], known?: Entries): Entries {
  return new Map(
    lines.map((line) => {
      const id = getId({ line });
      const same = known?.get(id);
      if (same?.line.value.equals(line.value)) return [id, { ...same, line }];

      const path = getKeyPath(line);
      const object = decodeObject(line);
      return [id, { line, path, object, owner: findOwner(path, object) }];
    }),
  );
}

function findOwner(path: string, object: KubeObject | undefined): string {
  const names = path.split("/");
  // An encrypted object's path is [GROUP/]RESOURCE/[NAMESPACE/]NAME.
  if (!object) return names.length > (names[0]?.includes(".") ? 3 : 2) ? (names.at(-2) ?? "") : "";

  const { metadata, spec, owner } = object as KubeObject & {
    spec?: Partial<Record<"claimRef" | "parentRef", { namespace?: string }>>;
    owner?: string;
  };
  const byResource: Record<string, string | undefined> = {
    namespaces: metadata.name,
    persistentvolumes: spec?.claimRef?.namespace,
    ipaddresses: spec?.parentRef?.namespace,
    allocations: String(owner).split("/")[0],
  };
  return byResource[names[0] ?? ""] ?? metadata.namespace ?? "";
}

/** Returns an entry's key as a string. Latin-1 maps each byte to one character. */
const getId = ({ line }: Pick<Entry, "line">): string => line.key.toString("latin1");

const describePath = (path: string): string =>
  path.replace(/^minions/, "nodes").replace(/^services\/specs/, "services");

const filterByResource = <T>(entries: readonly Entry[], resource: string): T[] =>
  entries
    .filter(({ path, object }) => object && path.startsWith(`${resource}/`))
    .map(({ object }) => object as T);

const isReady = (object: Pod | Node | undefined): boolean =>
  isConditionTrue(object?.status?.conditions, "Ready");

const isStatic = (pod: Pod | undefined): boolean =>
  pod?.metadata.annotations?.["kubernetes.io/config.mirror"] !== undefined;
