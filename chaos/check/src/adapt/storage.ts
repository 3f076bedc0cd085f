// Gives claims the disks of the simulated cloud, which attach to one node at a time as real ones do.
// A local volume would hide that, by keeping all of its pods on one node.
import type { PersistentVolumeClaim, StatefulSet, Volume } from "@flotilla/api";
import { describeObject } from "../copies/relocate.ts";
import { type Change, type Draft, replaceStrings, type Template } from "./draft.ts";

export const DISK_CLASS = "cloud-disk";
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

function putOnDisk(spec: ClaimSpec, subject: string, draft: Draft): void {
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
  spec.storageClassName = DISK_CLASS;
  draft.report(ON_DISK, subject);
  draft.cluster.cloudZones = [];
}

function adaptVolume(volume: Volume, { owner, namespace }: Template, draft: Draft): Volume {
  const { name, persistentVolumeClaim, ephemeral } = volume;
  const subject = `${name} of ${describeObject(owner)}`;
  if (ephemeral?.volumeClaimTemplate?.spec) {
    putOnDisk(ephemeral.volumeClaimTemplate.spec, subject, draft);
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
        putOnDisk(claim.spec, `${claim.metadata?.name} of ${describeObject(owner)}`, draft);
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
      putOnDisk(claim.spec, describeObject(claim), draft);
    }
  }

  for (const object of [...draft.list("PersistentVolume"), ...draft.list("StorageClass")]) {
    draft.remove(object);
    draft.report(DROPPED, describeObject(object));
  }

  // Operators take the class of their claims from a custom resource.
  for (const object of draft.objects.filter((each) => draft.hasController(each))) {
    replaceStrings(object, (text, path) => {
      if (!/^storageClass(Name)?$/.test(path.at(-1) ?? "")) return text;
      draft.report(ON_DISK, `the claims of ${describeObject(object)}`);
      draft.cluster.cloudZones = [];
      return DISK_CLASS;
    });
  }
}
