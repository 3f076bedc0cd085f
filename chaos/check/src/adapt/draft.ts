// What the steps of the adaptation share.
import { isObject, type KubeObject, type PodSpec, type ResourceList } from "@flotilla/api";
import { GATEWAY_GROUP, type Gateway } from "@flotilla/api/gateway-api.ts";
import type { IssueEnv } from "@flotilla/pki";
import type { CheckConfig } from "../input/config.ts";
import type { ReleaseEvent } from "../model/upgrade.ts";
import { findBuiltIn, findDefinition } from "./kinds.ts";

/** A kind of difference between the manifests and what the check runs. */
export interface Change {
  /** What was done, as a phrase that a list of subjects can follow. */
  action: string;
  /** What that means for the verdict, in sentences. */
  meaning: string;
}

export interface Substitution extends Change {
  subjects: string[];
}

/** What the temporary cluster needs for the application. */
export interface ClusterPlan {
  /** The labels of each worker. */
  workers: Record<string, string>[];
  /** The resources that the nodes report in place of the host's. */
  capacity: ResourceList;
  /** The zones of the simulated cloud, if the application needs its disks. */
  cloudZones?: string[];
}

/** What only the user can supply, in the shape of the check file. It has the values in use. */
export type Missing = Pick<CheckConfig, "variables" | "secrets" | "configMaps" | "images">;

export interface DraftInput {
  /** The cluster-scoped objects that were read from the user's cluster. */
  prerequisites: readonly KubeObject[];
  config: CheckConfig;
  /** What the check does with the objects. By default, it only installs them. */
  events?: readonly ReleaseEvent[];
  /** What `--with` installs first, after its own adaptation. */
  supporting?: Draft | undefined;
  /** Whether the user wants to see a zone fail, so that each needs several workers. */
  losesZone?: boolean;
}

/** The application while it is being adapted. Steps change it in place. */
export class Draft {
  objects: KubeObject[] = [];
  /** The cluster-scoped objects that all copies share. */
  readonly prerequisites: KubeObject[];
  readonly config: CheckConfig;
  /** The time and the randomness for generated certificates and passwords. */
  readonly env: IssueEnv;
  readonly cluster: ClusterPlan = { workers: [], capacity: {} };
  readonly missing: Missing = { variables: {}, secrets: {}, configMaps: {}, images: {} };
  readonly substitutions: Substitution[] = [];
  /** The hooks that an upgrade runs, such as "Job migrate". */
  readonly upgradeHooks: string[] = [];
  /** The skipped custom resources that would have run containers. */
  readonly skippedWorkloads: string[] = [];
  /** The images that the check file has replaced, with their replacements. */
  readonly replacedImages = new Map<string, string>();
  /** A message for each entry of the check file that applies to nothing. */
  unusedEntries: string[] = [];
  /** What the check does with these objects. */
  readonly events: readonly ReleaseEvent[];
  /** The objects that `--with` installs first. */
  readonly supporting: readonly KubeObject[];
  readonly losesZone: boolean;

  constructor(input: DraftInput, env: IssueEnv) {
    const { prerequisites, config, events = ["install"], supporting, losesZone = false } = input;
    this.supporting = supporting?.objects ?? [];
    this.losesZone = losesZone;
    this.prerequisites = [...prerequisites];
    this.config = config;
    this.events = events;
    this.env = env;
  }

  /** Records a change, together with the others of its kind. */
  report(change: Change, subject: string): void {
    const known = this.substitutions.find(({ action }) => action === change.action);
    if (!known) {
      this.substitutions.push({ ...change, subjects: [subject] });
    } else if (!known.subjects.includes(subject)) {
      known.subjects.push(subject);
    }
  }

  /**
   * Returns whether something acts on a custom resource. Manifests that define its kind are assumed
   * to install its controller too.
   */
  hasController(object: KubeObject): boolean {
    if (!object.apiVersion?.startsWith(GATEWAY_GROUP)) {
      return findDefinition([...this.objects, ...this.supporting], object) !== undefined;
    }
    return (this.objects as Gateway[]).some(({ spec }) => spec?.gatewayClassName === "flotilla");
  }

  /** Returns the objects of a built-in kind, without custom resources whose kind has that name. */
  list<T extends KubeObject>(kind: string): T[] {
    return this.objects.filter((object) => object.kind === kind && findBuiltIn(object)) as T[];
  }

  find<T extends KubeObject>(kind: string, namespace: string | undefined, name: string) {
    return this.list<T>(kind).find(
      ({ metadata }) => metadata.namespace === namespace && metadata.name === name,
    );
  }

  remove(object: KubeObject): void {
    this.objects = this.objects.filter((each) => each !== object);
  }

  /** Returns the pod templates of the built-in kinds that run pods. */
  listTemplates(): Template[] {
    return this.objects.map(findTemplate).filter((template) => template !== undefined);
  }
}

/** The pods that an object runs. */
export interface Template {
  owner: KubeObject;
  namespace: string;
  labels: Record<string, string>;
  spec: PodSpec;
  /** The number of pods. A DaemonSet counts as one. */
  replicas: number;
}

interface PodOwner extends KubeObject {
  spec?: { replicas?: number; template?: KubeObject; jobTemplate?: PodOwner };
}

const POD_OWNERS =
  /^(v1 (Pod|ReplicationController)|apps\/v1 (Deployment|StatefulSet|DaemonSet|ReplicaSet)|batch\/v1 (Job|CronJob))$/;

export function findTemplate(owner: KubeObject): Template | undefined {
  if (!POD_OWNERS.test(`${owner.apiVersion} ${owner.kind}`)) return undefined;
  const { spec: ownerSpec } = owner as PodOwner;
  const pod = owner.kind === "Pod" ? owner : (ownerSpec?.jobTemplate?.spec ?? ownerSpec)?.template;
  const { metadata, spec } = (pod ?? {}) as Partial<KubeObject> & { spec?: PodSpec };
  if (!spec?.containers) return undefined;

  const { namespace = "" } = owner.metadata;
  return {
    owner,
    namespace,
    labels: metadata?.labels ?? {},
    spec,
    replicas: ownerSpec?.replicas ?? 1,
  };
}

export const listAllContainers = ({ initContainers = [], containers }: PodSpec) => [
  ...initContainers,
  ...containers,
];

/**
 * Replaces the strings of a tree in place.
 * @param replace gets a string, and the names of the fields that lead to it
 */
export function replaceStrings(
  tree: unknown,
  replace: (text: string, path: readonly string[]) => unknown,
  path: readonly string[] = [],
): void {
  if (!isObject(tree) && !Array.isArray(tree)) return;
  const members = tree as Record<string, unknown>;
  for (const [key, value] of Object.entries(members)) {
    const inner = Array.isArray(tree) ? path : [...path, key];
    if (typeof value === "string") {
      members[key] = replace(value, inner);
    } else {
      replaceStrings(value, replace, inner);
    }
  }
}

export const toBase64 = (text: string): string => Buffer.from(text).toString("base64");
