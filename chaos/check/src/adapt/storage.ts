// Gives claims the disks of the simulated cloud, which attach to one node at a time as real ones do.
// A local volume would hide that, by keeping all of its pods on one node.
import type {
  Deployment,
  KubeObject,
  PersistentVolume,
  PersistentVolumeClaim,
  StatefulSet,
  Volume,
} from "@flotilla/api";
import { describeObject } from "../copies/relocate.ts";
import { HOSTNAME, REPLACED_VOLUME_ANNOTATION } from "../model/application.ts";
import { type Change, type Draft, replaceStrings, type Template } from "./draft.ts";

const DISK_CLASS = "cloud-disk";
const NODE_CLASS = "standard";
const CLASS_FIELD = /^storageClass(Name)?$/;
const LOCAL_CLASS = /local|hostpath|lvm/i;
/** The types of volumes that work without anything outside of the cluster. */
const PORTABLE_VOLUMES = [
  "name",
  "configMap",
  "secret",
  "projected",
  "downwardAPI",
  "emptyDir",
  "image",
  "hostPath",
  "ephemeral",
  "persistentVolumeClaim",
];

const ON_DISK: Change = {
  action: "Put on an empty disk of a simulated cloud",
  meaning:
    "Like a real cloud's, it attaches to one node at a time. It moves faster, so real outages last longer.",
};
const ON_NODE: Change = {
  action: "Put on an empty local volume",
  meaning:
    "Its pods stay on one node. If production has a cloud's disk there, pods on other nodes can't start, which isn't checked.",
};
const KEPT_APART: Change = {
  action: "Let new pods prefer another node than the old ones of",
  meaning: "In a cluster with many nodes, they rarely get the one that already has their disk.",
};
const UNSHARED: Change = {
  action: "Gave each pod an empty directory in place of the shared volumes",
  meaning: "Pods don't see each other's files there, and lose them when they are replaced.",
};
const CREATED: Change = {
  action: "Created empty on the nodes, if they lack it",
  meaning: "Pods don't find the files, sockets and devices of production's nodes there.",
};
const DROPPED: Change = {
  action: "Skipped, because the storage behind them isn't here",
  meaning: "Their claims get other volumes.",
};

type ClaimSpec = NonNullable<PersistentVolumeClaim["spec"]>;

const isShared = (spec: ClaimSpec | undefined): boolean =>
  spec?.accessModes?.some((mode) => mode.endsWith("Many")) ?? false;

/** Returns whether production keeps a claim's pods on one node, so that its volume never moves. */
function isLocal(spec: ClaimSpec, users: readonly Template[], draft: Draft): boolean {
  const volume = draft.find<PersistentVolume>("PersistentVolume", undefined, spec.volumeName ?? "");
  if (
    LOCAL_CLASS.test(spec.storageClassName ?? "") ||
    volume?.spec?.local ||
    volume?.spec?.hostPath
  ) {
    return true;
  }

  // With a disk that attaches to one node, several pods would rarely all start. If a workload asks
  // for that by the name of a class, it is a flaw to show.
  const running = users.filter(({ owner }) => owner.kind !== "CronJob");
  return (
    running.length > 1 || (!spec.storageClassName && running.some(({ replicas }) => replicas > 1))
  );
}

/** @param users the pod templates that name the claim, unless each pod has its own */
function provideVolume(
  spec: ClaimSpec,
  subject: string,
  draft: Draft,
  users: readonly Template[] = [],
): void {
  const staysOnNode = isLocal(spec, users, draft);
  for (const field of [
    "volumeName",
    "selector",
    "dataSource",
    "dataSourceRef",
    "volumeAttributesClassName",
  ] as const) {
    delete spec[field];
  }
  // Each pod has its own claim from a template, whatever its access mode allows.
  if (isShared(spec)) spec.accessModes = ["ReadWriteOnce"];

  spec.storageClassName = staysOnNode ? NODE_CLASS : DISK_CLASS;
  draft.report(staysOnNode ? ON_NODE : ON_DISK, subject);
  if (staysOnNode) return;
  draft.cluster.cloudZones = [];
  for (const user of users) keepApart(user, draft);
}

/** Among three workers, a rollout's new pod would often get the node of its disk by chance. */
function keepApart({ owner, labels, spec }: Template, draft: Draft): void {
  const { podAffinity, podAntiAffinity } = spec.affinity ?? {};
  if (owner.kind !== "Deployment" || podAffinity) return;
  if ((owner as Deployment).spec.strategy?.type === "Recreate") return;

  const podAffinityTerm = { topologyKey: HOSTNAME, labelSelector: { matchLabels: labels } };
  const preferredDuringSchedulingIgnoredDuringExecution = [
    ...(podAntiAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? []),
    { weight: 100, podAffinityTerm },
  ];
  spec.affinity = {
    ...spec.affinity,
    podAntiAffinity: { ...podAntiAffinity, preferredDuringSchedulingIgnoredDuringExecution },
  };
  draft.report(KEPT_APART, describeObject(owner));
}

function adaptVolume(volume: Volume, { owner, namespace }: Template, draft: Draft): Volume {
  const { name, persistentVolumeClaim, ephemeral } = volume;
  const subject = `${name} of ${describeObject(owner)}`;
  if (ephemeral?.volumeClaimTemplate?.spec) {
    provideVolume(ephemeral.volumeClaimTemplate.spec, subject, draft);
  }

  const { hostPath } = volume;
  if (hostPath?.type && !hostPath.type.endsWith("OrCreate")) {
    hostPath.type = hostPath.type === "Directory" ? "DirectoryOrCreate" : "FileOrCreate";
    draft.report(CREATED, hostPath.path);
  }

  const { claimName = "" } = persistentVolumeClaim ?? {};
  const claim = draft.find<PersistentVolumeClaim>("PersistentVolumeClaim", namespace, claimName);
  // Of a claim that isn't in the manifests, nothing says that only one node can use it.
  const isUnusable = persistentVolumeClaim
    ? !claim || isShared(claim.spec)
    : Object.keys(volume).some((field) => !PORTABLE_VOLUMES.includes(field));
  if (!isUnusable) return volume;

  draft.report(UNSHARED, subject);
  owner.metadata.annotations = {
    ...owner.metadata.annotations,
    [REPLACED_VOLUME_ANNOTATION]: name,
  };
  return { name, emptyDir: {} };
}

export function adaptStorage(draft: Draft): void {
  for (const template of draft.listTemplates()) {
    const { spec, owner } = template;
    const own =
      owner.kind === "StatefulSet" ? ((owner as StatefulSet).spec.volumeClaimTemplates ?? []) : [];
    for (const claim of own) {
      delete claim.metadata?.annotations?.["volume.beta.kubernetes.io/storage-class"];
      if (claim.spec) {
        provideVolume(claim.spec, `${claim.metadata?.name} of ${describeObject(owner)}`, draft);
      }
    }
    // A claim template takes precedence over a volume of the same name.
    spec.volumes &&= spec.volumes
      .filter(({ name }) => !own.some(({ metadata }) => metadata?.name === name))
      .map((volume) => adaptVolume(volume, template, draft));
  }

  for (const claim of draft.list<PersistentVolumeClaim>("PersistentVolumeClaim")) {
    delete claim.metadata.annotations?.["volume.beta.kubernetes.io/storage-class"];
    if (isShared(claim.spec)) {
      draft.remove(claim);
    } else if (claim.spec) {
      const users = draft
        .listTemplates()
        .filter(
          ({ namespace, spec }) =>
            namespace === claim.metadata.namespace &&
            spec.volumes?.some(
              (volume) => volume.persistentVolumeClaim?.claimName === claim.metadata.name,
            ),
        );
      provideVolume(claim.spec, describeObject(claim), draft, users);
    }
  }

  for (const object of [...draft.list("PersistentVolume"), ...draft.list("StorageClass")]) {
    draft.remove(object);
    draft.report(DROPPED, describeObject(object));
  }

  // Operators take the class of their claims from a custom resource.
  for (const object of draft.objects.filter((each) => draft.hasController(each))) {
    replaceStrings(object, (text, path) => {
      if (!CLASS_FIELD.test(path.at(-1) ?? "")) return text;
      draft.report(ON_DISK, `the claims of ${describeObject(object)}`);
      draft.cluster.cloudZones = [];
      return DISK_CLASS;
    });
  }
}

/**
 * Returns adapted objects with local volumes in place of the cloud's disks, or undefined if they use
 * none. Only a local volume loses its unsynced writes in a power failure.
 */
export function withLocalVolumes(objects: readonly KubeObject[]): KubeObject[] | undefined {
  const copies = structuredClone([...objects]);
  let hasChanged = false;
  replaceStrings(copies, (text, path) => {
    if (text !== DISK_CLASS || !CLASS_FIELD.test(path.at(-1) ?? "")) return text;
    hasChanged = true;
    return NODE_CLASS;
  });
  return hasChanged ? copies : undefined;
}
