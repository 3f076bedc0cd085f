// Reads and edits API objects in etcd's keys. The API server stores them as JSON.

import { jsonText, type KubeObject, type PodSpec } from "@flotilla/api";
import { ETCD_PREFIX } from "@flotilla/api/etcd-keys.ts";
import { readJson } from "@flotilla/base";
import { UsageError } from "@flotilla/control/errors.ts";
import type { KeyLine } from "@flotilla/rpc/etcd/key-lines";

const ENCRYPTED = "k8s:enc:";
const PROTOBUF = "k8s\0";

/**
 * Returns a key without the API server's prefix, such as "pods/default/web", or "" if it belongs to
 * another client.
 */
export function getKeyPath({ key }: KeyLine): string {
  const text = key.toString();
  return text.startsWith(ETCD_PREFIX) ? text.slice(ETCD_PREFIX.length) : "";
}

/** Returns undefined unless the key has an API object that isn't encrypted. */
export function decodeObject<T = KubeObject>(line: KeyLine): T | undefined {
  if (!getKeyPath(line)) return undefined;
  try {
    const value: unknown = readJson(line.value.toString());
    return isRecord(value) && isRecord(value["metadata"]) ? (value as T) : undefined;
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    return undefined;
  }
}

export const listObjects = <T>(keys: readonly KeyLine[], resource: string): T[] =>
  keys
    .filter((line) => getKeyPath(line).startsWith(`${resource}/`))
    .map((line) => decodeObject<T>(line))
    .filter((object) => object !== undefined);

/**
 * Calls `edit` with each object whose path begins with `prefix`. It may change the object, or
 * return "delete".
 */
export function editObjects<T = KubeObject>(
  keys: readonly KeyLine[],
  prefix: string,
  edit: (object: T) => unknown,
): KeyLine[] {
  const edited: KeyLine[] = [];
  for (const line of keys) {
    const object = getKeyPath(line).startsWith(prefix) ? decodeObject<T>(line) : undefined;
    if (!object) {
      edited.push(line);
    } else if (edit(object) !== "delete") {
      edited.push({ ...line, value: Buffer.from(jsonText(object)) });
    }
  }
  return edited;
}

const hasPrefix = ({ value }: KeyLine, prefix: string): boolean =>
  value.toString("latin1", 0, prefix.length) === prefix;

export const isEncrypted = (line: KeyLine): boolean => hasPrefix(line, ENCRYPTED);

/**
 * Checks that the stored pods and PersistentVolumes can be decoded.
 * @throws UsageError if the objects that tell what a snapshot consists of can't be read
 */
export function requireReadable(keys: readonly KeyLine[]): void {
  for (const line of keys) {
    const resource = /^(pods|persistentvolumes)\//.exec(getKeyPath(line))?.[1];
    if (!resource) continue;

    const prefix = `snapshots need to read ${resource}, which this cluster`;
    if (isEncrypted(line)) throw new UsageError(`${prefix} encrypts at rest`);
    if (hasPrefix(line, PROTOBUF)) throw new UsageError(`${prefix} stores as protobuf`);
  }
}

/**
 * How deep to search an object for pod specs. Pod specs of custom resources are rarely deeper than
 * 6 levels.
 */
const MAX_DEPTH = 16;

const CONTAINER_FIELDS = ["containers", "initContainers", "ephemeralContainers"];

/**
 * Returns what looks like a pod spec in an object of any kind. It hasn't been validated, so one may
 * be a decoy around another.
 */
export function podSpecsIn(value: unknown, depth = 0): PodSpec[] {
  if (typeof value !== "object" || value === null || depth > MAX_DEPTH) return [];
  const nested = Object.values(value).flatMap((child) => podSpecsIn(child, depth + 1));
  const isPodSpec =
    isRecord(value) && CONTAINER_FIELDS.some((field) => Array.isArray(value[field]));
  return isPodSpec ? [value as PodSpec, ...nested] : nested;
}

/** Returns the objects in a list that hasn't been validated. */
export const getItems = <T>(list: readonly T[] | undefined): T[] =>
  Array.isArray(list) ? list.filter((item) => typeof item === "object" && item !== null) : [];

export const listContainers = ({ containers, initContainers, ephemeralContainers }: PodSpec) => [
  ...getItems(containers),
  ...getItems(initContainers),
  ...getItems(ephemeralContainers),
];

const isRecord = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null;
