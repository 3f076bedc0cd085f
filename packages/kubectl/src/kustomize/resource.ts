import {
  BUILTIN_RESOURCES,
  cloneJson,
  getApiGroup,
  isObject,
  type KubeObject,
} from "@flotilla/api";
import { CommandError } from "../errors.ts";
import { decodeDocument } from "./documents.ts";

interface Name {
  readonly name: string;
  readonly namespace: string | undefined;
}

const CLUSTER_SCOPED = new Set(
  BUILTIN_RESOURCES.filter(({ namespaced }) => !namespaced).map(
    ({ group, kind }) => `${group}/${kind}`,
  ),
);

const METADATA = { name: "string", namespace: "string", labels: {}, annotations: {} } as const;

/**
 * Checks the fields by which objects are selected and renamed. Returns a copy without their nulls.
 * @param source names the file or the patch that has set them
 * @throws CommandError
 */
export const decodeHeader = (object: unknown, source: string): KubeObject =>
  decodeDocument(`invalid object in ${source}`, object, {
    apiVersion: "string",
    kind: "string",
    "metadata!": METADATA,
  });

/**
 * An object being transformed. It keeps its previous names, by which other objects may refer to it.
 */
export class Resource {
  readonly object: KubeObject;
  readonly names: Name[];
  /** The prefixes and suffixes added to its name. References prefer objects with the same ones. */
  affixes = "";
  /** Whether its name gets a content hash, so that a change rolls out new pods. */
  needsHash = false;

  constructor(object: KubeObject) {
    this.object = cloneJson(object);
    this.names = [this.now];
  }

  get now(): Name {
    const { name = "", namespace } = this.object.metadata ?? {};
    return { name, namespace };
  }

  get kind(): string {
    return this.object.kind ?? "";
  }

  get group(): string {
    return getApiGroup(this.object.apiVersion ?? "");
  }

  get version(): string {
    return this.object.apiVersion?.split("/").at(-1) ?? "";
  }

  get isClusterScoped(): boolean {
    return CLUSTER_SCOPED.has(`${this.group}/${this.kind}`);
  }

  /** Returns whether `other` identifies this object, by its current or a previous name. */
  isNamed(other: KubeObject): boolean {
    const { kind, apiVersion = "", metadata } = other;
    const isSame = ({ name, namespace }: Name) =>
      name === metadata?.name && (namespace ?? "default") === (metadata?.namespace ?? "default");
    return (
      kind === this.kind &&
      getApiGroup(apiVersion) === this.group &&
      [...this.names, this.now].some(isSame)
    );
  }

  /** Calls `decodeHeader` after a change that could set any field. */
  check(source: string): void {
    const { apiVersion, kind, metadata } = decodeHeader(this.object, source);
    if (!apiVersion || !kind) {
      throw new CommandError(`invalid object in ${source}: kind and apiVersion are required`);
    }
    this.object.metadata = metadata;
  }

  rename(name: string): void {
    this.names.push(this.now);
    this.object.metadata.name = name;
  }

  /** Returns the labels or annotations, creating the map if needed. */
  texts(which: "labels" | "annotations"): Record<string, string> {
    const { metadata } = this.object;
    if (!isObject(metadata[which])) metadata[which] = {};
    return metadata[which];
  }

  /**
   * The name that kustomize uses for the object in errors, such as
   * "ConfigMap.v1.[noGrp]/one.[noNs]".
   */
  get id(): string {
    const { name, namespace } = this.now;
    return idText({ ...this.object, metadata: { name, ...(namespace && { namespace }) } });
  }
}

export function idText({ kind = "", apiVersion = "", metadata }: KubeObject): string {
  return `${kind}.${apiVersion.split("/").at(-1)}.${getApiGroup(apiVersion) || "[noGrp]"}/${metadata?.name || "[noName]"}.${metadata?.namespace || "[noNs]"}`;
}
