// Provides the Secrets, ConfigMaps and ServiceAccounts that production has outside of the manifests.
import {
  type ConfigMap,
  getApiGroup,
  isObject,
  type KubeObject,
  type PodSpec,
  type Secret,
  type Volume,
} from "@flotilla/api";
import { randomName } from "@flotilla/base";
import { createCa, issue } from "@flotilla/pki";
import * as z from "zod";
import { describeObject } from "../copies/relocate.ts";
import { readCustom } from "./custom-resources.ts";
import { type Change, type Draft, listAllContainers, type Template, toBase64 } from "./draft.ts";

type Kind = "Secret" | "ConfigMap";

/** Something that needs a Secret or a ConfigMap with certain keys. */
interface Need {
  kind: Kind;
  name: string | undefined;
  keys: string[];
  /** The names for which a certificate in it must be valid. */
  hosts?: string[] | undefined;
}

const BASE64 = /^[A-Za-z0-9+/]*={0,2}$/;
/** Marks a value between `dropUnreadableValues` and `provideValues`. */
const UNREADABLE = "ENC[]";
const TLS_KEYS = ["tls.crt", "tls.key", "ca.crt"];

const REPLACED: Change = {
  action: "Replaced with the Secrets that their controllers would create",
  meaning: "Nothing refreshes those during the check.",
};
const GENERATED: Change = {
  action: "Generated with made-up values",
  meaning:
    "Code that needs the real values may fail or take another path. Set them in `secrets` and `configMaps`.",
};
const EMPTY: Change = {
  action: "Generated without keys, because the manifests don't name any",
  meaning: "Set the keys that the application needs in `secrets` and `configMaps`.",
};
const SUPPLIED: Change = {
  action: "Took values from the check file for",
  meaning: "The verdict is about the application with these values.",
};
const ACCOUNT: Change = {
  action: "Generated without permissions",
  meaning: "The pods can't use the Kubernetes API or a cloud's identity through them.",
};

/**
 * Empties the values of an undecoded Secret that are encrypted with SOPS, or are placeholders
 * instead of Base64. `provideValues` then generates them.
 */
export function dropUnreadableValues(object: KubeObject): void {
  if (object.apiVersion !== "v1" || object.kind !== "Secret") return;
  const secret = object as Secret & { sops?: unknown };
  delete secret.sops;

  for (const field of ["data", "stringData"] as const) {
    const values = secret[field];
    for (const [key, value] of Object.entries(isObject(values) ? values : {})) {
      if (typeof value !== "string") continue;
      const joined = value.replace(/[\r\n]/g, "");
      const isBase64 = BASE64.test(joined) && joined.length % 4 === 0;
      if (!value.startsWith("ENC[") && (field === "stringData" || isBase64)) continue;
      delete values?.[key];
      secret.stringData = { ...secret.stringData, [key]: UNREADABLE };
    }
  }
}

const keysOf = z.record(z.string(), z.unknown()).default({}).transform(Object.keys);
const named = z.object({ name: z.string().optional() }).prefault({});

/** The Secrets that operators create for custom resources, by group and kind. */
const OPERATORS: Record<string, z.ZodType<Omit<Need, "kind">[]>> = {
  "external-secrets.io ExternalSecret": z
    .object({
      metadata: named,
      spec: z.object({
        target: z
          .object({
            name: z.string().optional(),
            template: z.object({ data: keysOf }).prefault({}),
          })
          .prefault({}),
        data: z.array(z.object({ secretKey: z.string() })).default([]),
      }),
    })
    .transform(({ metadata, spec: { target, data } }) => {
      const { data: templated } = target.template;
      const keys = templated.length > 0 ? templated : data.map(({ secretKey }) => secretKey);
      return [{ name: target.name ?? metadata.name, keys }];
    }),

  "bitnami.com SealedSecret": z
    .object({
      metadata: named,
      spec: z.object({ encryptedData: keysOf, template: z.object({ data: keysOf }).prefault({}) }),
    })
    .transform(({ metadata: { name }, spec }) => [
      { name, keys: [...spec.encryptedData, ...spec.template.data] },
    ]),

  "cert-manager.io Certificate": z
    .object({
      spec: z.object({ secretName: z.string(), dnsNames: z.array(z.string()).optional() }),
    })
    .transform(({ spec }) => [{ name: spec.secretName, keys: TLS_KEYS, hosts: spec.dnsNames }]),

  "secrets-store.csi.x-k8s.io SecretProviderClass": z
    .object({
      metadata: named,
      spec: z.object({
        parameters: z.record(z.string(), z.unknown()).default({}),
        secretObjects: z
          .array(z.object({ secretName: z.string(), data: z.array(z.object({ key: z.string() })) }))
          .default([]),
      }),
    })
    .transform(({ metadata, spec: { parameters, secretObjects } }) => [
      { name: nameProviderSecret(metadata.name), keys: listProviderFiles(parameters) },
      ...secretObjects.map(({ secretName, data }) => ({
        name: secretName,
        keys: data.map(({ key }) => key),
      })),
    ]),
};

const nameProviderSecret = (providerClass = ""): string => `${providerClass}-files`;

/** Returns the files of a SecretProviderClass. Each provider lists them in a YAML text. */
function listProviderFiles({ objects, secrets }: Record<string, unknown>): string[] {
  const fields = /\b(?:objectName|objectAlias|fileName|path)"?:\s*["']?([^"'\s,}]+)/g;
  const names = [...String(objects ?? secrets ?? "").matchAll(fields)].map(([, name = ""]) => name);
  return names.map((name) => name.replace(/[^-.\w]/g, "_"));
}

/** Replaces the volumes of the Secrets Store CSI driver with those of generated Secrets. */
function replaceProviderVolumes({ volumes = [] }: PodSpec): void {
  for (const volume of volumes) {
    if (volume.csi?.driver !== "secrets-store.csi.k8s.io") continue;
    const secretName = nameProviderSecret(volume.csi.volumeAttributes?.["secretProviderClass"]);
    delete volume.csi;
    volume.secret = { secretName };
  }
}

function listVolumeNeeds({ name, secret, configMap, projected }: Volume, spec: PodSpec): Need[] {
  const subPaths = listAllContainers(spec)
    .flatMap(({ volumeMounts = [] }) => volumeMounts)
    .filter((mount) => mount.name === name)
    .map(({ subPath }) => subPath)
    .filter((subPath) => subPath !== undefined && /^[-.\w]+$/.test(subPath)) as string[];
  const sources = projected?.sources ?? [
    { secret: secret && { ...secret, name: secret.secretName }, configMap },
  ];

  const needs: Need[] = [];
  for (const each of sources) {
    const source = each.secret ?? each.configMap;
    if (!source || source.optional) continue;
    const keys = source.items?.map(({ key }) => key) ?? (projected ? [] : subPaths);
    needs.push({ kind: each.secret ? "Secret" : "ConfigMap", name: source.name, keys });
  }
  return needs;
}

function listPodNeeds({ spec }: Template): Need[] {
  const needs = (spec.volumes ?? []).flatMap((volume) => listVolumeNeeds(volume, spec));
  for (const { env = [], envFrom = [] } of listAllContainers(spec)) {
    for (const { secretKeyRef, configMapKeyRef } of env.map(({ valueFrom = {} }) => valueFrom)) {
      const ref = secretKeyRef ?? configMapKeyRef;
      const kind = secretKeyRef ? "Secret" : "ConfigMap";
      if (ref && !ref.optional) needs.push({ kind, name: ref.name, keys: [ref.key] });
    }
    for (const { secretRef, configMapRef } of envFrom) {
      const ref = secretRef ?? configMapRef;
      const kind = secretRef ? "Secret" : "ConfigMap";
      if (ref && !ref.optional) needs.push({ kind, name: ref.name, keys: [] });
    }
  }
  return needs;
}

/** Lists what the objects need, by namespace, and removes the custom resources that it covers. */
function collectNeeds(draft: Draft): (Need & { namespace: string })[] {
  const needs: (Need & { namespace: string })[] = [];
  for (const object of draft.objects) {
    const { apiVersion = "", kind, metadata } = object;
    const { namespace = "", name } = metadata;
    const schema = OPERATORS[`${getApiGroup(apiVersion)} ${kind}`];
    const secrets = schema && !draft.hasController(object) && readCustom(object, schema);
    if (secrets) {
      needs.push(...secrets.map((need) => ({ ...need, kind: "Secret" as const, namespace })));
      draft.remove(object);
      draft.report(REPLACED, describeObject(object));
    }

    const values = Object.entries(kind === "Secret" ? ((object as Secret).stringData ?? {}) : {});
    const keys = values.filter(([, value]) => value === UNREADABLE).map(([key]) => key);
    for (const key of keys) delete (object as Secret).stringData?.[key];
    if (keys.length > 0) needs.push({ kind: "Secret", namespace, name, keys });
  }

  for (const template of draft.listTemplates()) {
    // A copy's CronJobs are suspended.
    if (template.owner.kind === "CronJob") continue;
    replaceProviderVolumes(template.spec);
    needs.push(
      ...listPodNeeds(template).map((need) => ({ ...need, namespace: template.namespace })),
    );
  }
  return needs;
}

function makeUpValues(keys: readonly string[], hosts: string[], { env }: Draft) {
  const values = new Map(keys.map((key) => [key, makeUpValue(key, env.random)]));
  if (!keys.some((key) => TLS_KEYS.includes(key))) return values;

  const ca = createCa("flotilla check", env);
  const subject = { commonName: "flotilla check" };
  const { cert, key } = issue(ca, { subject, altNames: hosts, usages: ["server", "client"] }, env);
  const files = { "tls.crt": cert, "tls.key": key, "ca.crt": ca.cert };
  for (const [name, text] of Object.entries(files)) if (values.has(name)) values.set(name, text);
  return values;
}

/** Returns a value that an application is likely to parse, judging by the name of its key. */
function makeUpValue(key: string, random: Draft["env"]["random"]): string {
  if (/json$/i.test(key)) return "{}";
  if (/(^|[-_.])port$/i.test(key)) return "1";
  if (/(url|uri|endpoint)$/i.test(key)) return "http://unset.invalid";
  if (/host(name)?$/i.test(key)) return "unset.invalid";
  return randomName(random, 32);
}

type Holder = Secret & ConfigMap;

function setValue(object: Holder, key: string, value: string): void {
  delete object.stringData?.[key];
  object.data = { ...object.data, [key]: object.kind === "Secret" ? toBase64(value) : value };
}

const FIELDS = { Secret: "secrets", ConfigMap: "configMaps" } as const;

/** Creates the Secrets and ConfigMaps that are missing, and adds missing keys to the others. */
export function provideValues(draft: Draft): void {
  const getObject = (kind: Kind, namespace: string, name: string): Holder => {
    const created = { apiVersion: "v1", kind, metadata: { name, namespace } };
    if (!draft.find(kind, namespace, name)) draft.objects.push(created);
    return draft.find<Holder>(kind, namespace, name) ?? created;
  };

  const needs = collectNeeds(draft).filter(({ name }) => name && name !== "kube-root-ca.crt");
  // An optional reference or an operator's resource may name an object too.
  const mentions = JSON.stringify([draft.objects, needs]);
  for (const [kind, field] of Object.entries(FIELDS) as [Kind, (typeof FIELDS)[Kind]][]) {
    for (const [name, values] of Object.entries(draft.config[field])) {
      if (!mentions.includes(JSON.stringify(name))) {
        draft.unusedEntries.push(`${field}: the manifests don't refer to the ${kind} ${name}`);
        continue;
      }
      for (const namespace of listHomes(kind, name, draft)) {
        const object = getObject(kind, namespace, name);
        for (const [key, value] of Object.entries(values)) setValue(object, key, value);
        draft.report(SUPPLIED, describeObject(object));
      }
    }
  }

  const groups = Map.groupBy(needs, ({ kind, namespace, name }) => `${kind} ${namespace} ${name}`);
  for (const group of groups.values()) {
    const { kind, namespace, name = "" } = group[0] as (typeof group)[number];
    const isNew = !draft.find(kind, namespace, name);
    const object = getObject(kind, namespace, name);
    const present = { ...object.data, ...object.stringData, ...object.binaryData };
    const keys = [...new Set(group.flatMap(({ keys }) => keys))].filter(
      (key) => !Object.hasOwn(present, key),
    );
    if (keys.length === 0 && !isNew) continue;

    const values = makeUpValues(
      keys,
      group.flatMap(({ hosts = [] }) => hosts),
      draft,
    );
    for (const [key, value] of values) setValue(object, key, value);
    const guesses = Object.fromEntries([...values].filter(([key]) => !TLS_KEYS.includes(key)));
    if (keys.length === 0 || Object.keys(guesses).length > 0) {
      draft.missing[FIELDS[kind]][name] = guesses;
    }
    draft.report(keys.length > 0 ? GENERATED : EMPTY, describeObject(object));
  }
}

/** Returns the namespaces in which an entry of the check file applies: wherever pods may use it. */
function listHomes(kind: Kind, name: string, draft: Draft): Set<string> {
  const existing = draft.list(kind).filter(({ metadata }) => metadata.name === name);
  const owners = [...existing, ...draft.listTemplates().map(({ owner }) => owner)];
  return new Set(owners.map(({ metadata }) => metadata.namespace ?? ""));
}

export function provideAccounts(draft: Draft): void {
  for (const { namespace, spec } of draft.listTemplates()) {
    const name = spec.serviceAccountName || spec.serviceAccount || "default";
    if (name === "default" || draft.find("ServiceAccount", namespace, name)) continue;
    const account = { apiVersion: "v1", kind: "ServiceAccount", metadata: { name, namespace } };
    draft.objects.push(account);
    draft.report(ACCOUNT, describeObject(account));
  }
}
