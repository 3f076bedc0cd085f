// Adapts both versions of an upgrade, so that they only differ where their manifests do.
import { isDeepStrictEqual } from "node:util";
import type {
  ConfigMap,
  KubeObject,
  PersistentVolumeClaim,
  Secret,
  StatefulSet,
} from "@flotilla/api";
import type { IssueEnv } from "@flotilla/pki";
import { describeObject, isSameObject } from "../copies/relocate.ts";
import type { Manifest } from "../input/manifests.ts";
import type { UpgradeManifests } from "../input/versions.ts";
import type { ReleaseEvent, Upgrade } from "../model/upgrade.ts";
import type { Change, Draft } from "./draft.ts";
import {
  type Adaptation,
  type AdaptationInput,
  adaptVersion,
  requireUsedEntries,
} from "./index.ts";
import { merge } from "./merge.ts";

const KEPT: Change = {
  action: "Kept the values that the chart generates for",
  meaning:
    "The chart uses `lookup`, which needs a cluster. If it doesn't keep these values, a real upgrade changes them.",
};
const AS_INSTALLATION: Change = {
  action: "Rendered the upgrade like an installation, because Helm said",
  meaning: "What the templates only do with .Release.IsUpgrade isn't checked.",
};

const GENERATED_KINDS = ["Secret", "ConfigMap", "ServiceAccount"];

type Claim = Partial<Pick<PersistentVolumeClaim, "spec">>;
type Holder = Secret & ConfigMap;
/** The old version, and the new one as an installation and as an upgrade have it. */
type Drafts = Record<"old" | "installed" | "upgraded", Draft>;

/** Returns the objects as they are written. Files of other tools may have no name. */
const getObjects = (manifests: readonly Manifest[]): KubeObject[] =>
  manifests.map(({ object }) => object).filter(({ metadata }) => metadata?.name);

/** Returns the values of Secrets and ConfigMaps that differ between two lists of the same objects. */
function listDifferentValues(objects: readonly KubeObject[], others: readonly KubeObject[]) {
  const holders = objects.filter(({ kind }) => kind === "Secret" || kind === "ConfigMap");
  return (holders as Holder[]).flatMap((object) => {
    const other: Holder | undefined = others.find((each) => isSameObject(object, each));
    return (["data", "stringData"] as const).flatMap((field) =>
      Object.entries(other ? (object[field] ?? {}) : {})
        .filter(([key, value]) => other?.[field]?.[key] !== value)
        .map(([key]) => ({ object, field, key })),
    );
  });
}

/**
 * Gives the upgrade the old version's random values, which are those that differ from the new
 * version's installation. Those of the adaptation stand for values that production keeps. Those of a
 * chart really change in each upgrade, unless it looks them up.
 */
function keepRandomValues(
  { old, installed, upgraded }: Drafts,
  installation: readonly Manifest[],
  { upgrade, usesLookup }: UpgradeManifests,
): void {
  const rendered = listDifferentValues(getObjects(upgrade), getObjects(installation));

  for (const { object, field, key } of listDifferentValues(upgraded.objects, installed.objects)) {
    const isFromChart = rendered.some(
      (each) => each.key === key && describeObject(each.object) === describeObject(object),
    );
    // A chart's ConfigMap may differ because of .Release.IsUpgrade.
    if (isFromChart && !(usesLookup && object.kind === "Secret")) continue;
    const previous: Holder | undefined = old.objects.find((each) => isSameObject(object, each));
    const value = previous?.[field]?.[key];
    if (value === undefined) continue;

    object[field] = { ...object[field], [key]: value };
    if (isFromChart) installed.report(KEPT, describeObject(object));
  }
}

/**
 * Gives both versions the Secrets, ConfigMaps and ServiceAccounts that were generated for either.
 * Production has them outside of the manifests, so no release adds, changes or prunes them.
 */
function shareGenerated(old: Draft, upgraded: Draft, versions: UpgradeManifests): void {
  const written = getObjects([...versions.old, ...versions.upgrade]).map(describeObject);
  const listGenerated = ({ objects }: Draft): Holder[] =>
    objects.filter(
      (object) =>
        GENERATED_KINDS.includes(object.kind ?? "") && !written.includes(describeObject(object)),
    );

  for (const [from, to] of [
    [old, upgraded],
    [upgraded, old],
  ] as const) {
    for (const object of listGenerated(from)) {
      const other = listGenerated(to).find((each) => isSameObject(object, each));
      if (!other) {
        to.objects.push(object);
      } else if (object.data) other.data = { ...other.data, ...object.data };
    }
  }
}

/** Returns the claims and the claim templates of some objects, by a name that both versions share. */
function listClaims(objects: readonly KubeObject[]): Map<string, Claim> {
  const claims = new Map<string, Claim>();
  for (const object of objects) {
    const name = describeObject(object);
    if (object.kind === "PersistentVolumeClaim") claims.set(name, object as PersistentVolumeClaim);
    const templates =
      object.kind === "StatefulSet" && (object as StatefulSet).spec?.volumeClaimTemplates;
    for (const [i, template] of (templates || []).entries()) claims.set(`${name} ${i}`, template);
  }
  return claims;
}

/** Lets the immutable class of a claim change exactly if it does in the manifests. */
function alignStorageClasses(old: Draft, upgraded: Draft, versions: UpgradeManifests): void {
  const [oldWritten, newWritten] = [versions.old, versions.upgrade].map((manifests) =>
    listClaims(getObjects(manifests)),
  );
  const oldClaims = listClaims(old.objects);

  for (const [name, { spec }] of listClaims(upgraded.objects)) {
    const adapted = oldClaims.get(name)?.spec;
    if (!spec || !adapted) continue;
    const wanted = newWritten?.get(name)?.spec?.storageClassName;
    const isKept = wanted === oldWritten?.get(name)?.spec?.storageClassName;
    const storageClassName = isKept ? adapted.storageClassName : wanted;
    delete spec.storageClassName;
    if (typeof storageClassName === "string") spec.storageClassName = storageClassName;
  }
}

/** Says where the adaptation hides a difference between the versions. */
function listGaps({ old, installed, upgraded }: Drafts): string[] {
  const gaps: string[] = [];
  for (const [written, replacement] of old.replacedImages) {
    const [same] = [...upgraded.replacedImages].find(([, image]) => image === replacement) ?? [];
    if (!same || upgraded.replacedImages.has(written)) continue;
    gaps.push(
      `The upgrade from ${written} to ${same}: the check file replaces both with ${replacement}. Give each tag its own entry in images.`,
    );
  }

  if (gaps.length === 0 && isDeepStrictEqual(old.objects, upgraded.objects)) {
    gaps.push(
      "A change of the code: both versions have the same objects and images. Build an image of each, and pass their tags, as in --set image.tag=new --from-set image.tag=old.",
    );
  }

  for (const object of installed.list("CustomResourceDefinition")) {
    if (upgraded.objects.some((other) => isSameObject(object, other))) continue;
    gaps.push(
      `What needs the new ${describeObject(object)}: Helm doesn't install the directory crds in an upgrade, which fails if the chart has such a resource.`,
    );
  }
  return gaps;
}

/**
 * Adapts the installation of the new version, and the upgrade from the old one.
 * @throws Error if an object is invalid or doesn't fit the check file
 */
export function adaptUpgrade(
  input: AdaptationInput,
  versions: UpgradeManifests,
  env: IssueEnv,
): Adaptation & { upgrade: Upgrade } {
  const { config } = input;
  const events: ReleaseEvent[] = ["install", "upgrade", "rollback"];
  const installed = adaptVersion({ ...input, events }, env);
  const upgraded = adaptVersion({ ...input, events, manifests: versions.upgrade }, env);
  const oldConfig = { ...config, variables: { ...config.variables, ...versions.oldVariables } };
  const old = adaptVersion({ ...input, events, config: oldConfig, manifests: versions.old }, env);
  requireUsedEntries([installed, old]);
  const misspelled = Object.keys(versions.oldVariables).find((name) =>
    old.unusedEntries.some((entry) => entry.endsWith(`placeholder ${name}`)),
  );
  if (misspelled) throw new Error(`--from-set: the old version has no placeholder ${misspelled}`);

  keepRandomValues({ old, installed, upgraded }, input.manifests, versions);
  shareGenerated(old, upgraded, versions);
  alignStorageClasses(old, upgraded, versions);
  if (versions.upgradeError) installed.report(AS_INSTALLATION, `"${versions.upgradeError}"`);
  merge(installed, old);
  merge(installed, upgraded);

  const { origin, isChart, usesRevision } = versions;
  const upgrade = {
    origin,
    oldObjects: old.objects,
    newObjects: upgraded.objects,
    prunes: isChart,
    usesRevision,
    gaps: listGaps({ old, installed, upgraded }),
  };
  return { ...installed, upgrade };
}
