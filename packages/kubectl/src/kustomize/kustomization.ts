/** The schema of kustomization.yaml (kustomize: api/types). */

import { isObject } from "@flotilla/api";
import type { Shape } from "@flotilla/base";
import { CommandError } from "../errors.ts";
import { decodeDocument, readDocuments } from "./documents.ts";

export interface Selector {
  readonly group?: string;
  readonly version?: string;
  readonly kind?: string;
  readonly name?: string;
  readonly namespace?: string;
  readonly labelSelector?: string;
  readonly annotationSelector?: string;
}

export interface Patch {
  readonly path?: string;
  readonly patch?: string;
  readonly target?: Selector;
  readonly options?: { readonly allowNameChange?: boolean; readonly allowKindChange?: boolean };
}

export interface GeneratorOptions {
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly disableNameSuffixHash?: boolean;
  readonly immutable?: boolean;
}

export interface Generator {
  readonly name: string;
  readonly namespace?: string;
  readonly behavior?: "create" | "merge" | "replace";
  readonly literals?: readonly string[];
  readonly files?: readonly string[];
  readonly envs?: readonly string[];
  readonly env?: string;
  /** The type of the generated Secret. ConfigMaps have no type. */
  readonly type?: string;
  readonly options?: GeneratorOptions;
}

export interface Labels {
  readonly pairs: Readonly<Record<string, string>>;
  readonly includeSelectors?: boolean;
  readonly includeTemplates?: boolean;
  readonly fields?: readonly {
    readonly path: string;
    readonly kind?: string;
    readonly group?: string;
    readonly version?: string;
    readonly create?: boolean;
  }[];
}

export interface Image {
  readonly name: string;
  readonly newName?: string;
  readonly newTag?: string;
  readonly tagSuffix?: string;
  readonly digest?: string;
}

export interface FieldOptions {
  readonly delimiter?: string;
  readonly index?: number;
  readonly create?: boolean;
}

export interface Replacement {
  readonly path?: string;
  readonly source?: Selector & { readonly fieldPath?: string; readonly options?: FieldOptions };
  readonly sourceValue?: string;
  readonly targets?: readonly {
    readonly select: Selector;
    readonly reject?: readonly Selector[];
    readonly fieldPaths?: readonly string[];
    readonly options?: FieldOptions;
  }[];
}

export interface Kustomization {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly metadata?: object;
  readonly resources?: readonly string[];
  readonly bases?: readonly string[];
  readonly components?: readonly string[];
  readonly namespace?: string;
  readonly namePrefix?: string;
  readonly nameSuffix?: string;
  readonly commonLabels?: Readonly<Record<string, string>>;
  readonly labels?: readonly Labels[];
  readonly commonAnnotations?: Readonly<Record<string, string>>;
  readonly configMapGenerator?: readonly Generator[];
  readonly secretGenerator?: readonly Generator[];
  readonly generatorOptions?: GeneratorOptions;
  readonly images?: readonly Image[];
  readonly replicas?: readonly { readonly name: string; readonly count: number }[];
  readonly patches?: readonly Patch[];
  readonly patchesStrategicMerge?: readonly string[];
  readonly patchesJson6902?: readonly Patch[];
  readonly replacements?: readonly Replacement[];
  readonly sortOptions?: { readonly order?: "legacy" | "fifo" };
}

const TEXTS = { "*": "string" } as const;
const OPTIONS: Record<keyof GeneratorOptions, Shape> = {
  labels: TEXTS,
  annotations: TEXTS,
  disableNameSuffixHash: "boolean",
  immutable: "boolean",
};
const SELECTOR: Record<keyof Selector, Shape> = {
  group: "string",
  version: "string",
  kind: "string",
  name: "string",
  namespace: "string",
  labelSelector: "string",
  annotationSelector: "string",
};
const PATCH: Record<keyof Patch, Shape> = {
  path: "string",
  patch: "string",
  target: SELECTOR,
  options: { allowNameChange: "boolean", allowKindChange: "boolean" },
};
const CONFIG_MAP = {
  name: "string",
  namespace: "string",
  behavior: "string",
  literals: ["string"],
  files: ["string"],
  envs: ["string"],
  env: "string",
  options: OPTIONS,
} as const;
const SECRET: Record<keyof Generator, Shape> = { ...CONFIG_MAP, type: "string" };
const FIELD_OPTIONS: Record<keyof FieldOptions, Shape> = {
  delimiter: "string",
  index: "number",
  create: "boolean",
};
export const REPLACEMENT: Record<keyof Replacement, Shape> = {
  path: "string",
  source: { ...SELECTOR, fieldPath: "string", options: FIELD_OPTIONS },
  sourceValue: "string",
  targets: [
    { "select!": SELECTOR, reject: [SELECTOR], fieldPaths: ["string"], options: FIELD_OPTIONS },
  ],
};
const LABELS: Record<keyof Labels, Shape> = {
  pairs: TEXTS,
  includeSelectors: "boolean",
  includeTemplates: "boolean",
  fields: [
    { "path!": "string", kind: "string", group: "string", version: "string", create: "boolean" },
  ],
};
const IMAGE: Record<keyof Image, Shape> = {
  name: "string",
  newName: "string",
  newTag: "string",
  tagSuffix: "string",
  digest: "string",
};

const FIELDS: Record<keyof Kustomization, Shape> = {
  apiVersion: "string",
  kind: "string",
  metadata: "any",
  resources: ["string"],
  bases: ["string"],
  components: ["string"],
  namespace: "string",
  namePrefix: "string",
  nameSuffix: "string",
  commonLabels: TEXTS,
  labels: [LABELS],
  commonAnnotations: TEXTS,
  configMapGenerator: [CONFIG_MAP],
  secretGenerator: [SECRET],
  generatorOptions: OPTIONS,
  images: [IMAGE],
  replicas: [{ name: "string", count: "number" }],
  patches: [PATCH],
  patchesStrategicMerge: ["string"],
  patchesJson6902: [PATCH],
  replacements: [REPLACEMENT],
  sortOptions: { order: "string" },
};

/** Fields that only the real kubectl supports. They need external binaries or are deprecated. */
const UNSUPPORTED = [
  ...[
    "vars",
    "crds",
    "openapi",
    "configurations",
    "generators",
    "transformers",
    "validators",
    "buildMetadata",
    "imageTags",
  ],
  ...["helmCharts", "helmGlobals", "helmChartInflationGenerator", "legacySortOptions", "encoding"],
];

/** @throws CommandError, so that typos aren't ignored */
function rejectField(name: string, path: string): never {
  if (UNSUPPORTED.includes(name)) {
    throw new CommandError(`this kubectl can't use the field ${JSON.stringify(name)} of ${path}`);
  }
  throw new CommandError(`invalid Kustomization: json: unknown field ${JSON.stringify(name)}`);
}

const REPLACED: Partial<Record<keyof Kustomization, string>> = {
  bases: "resources",
  commonLabels: "labels",
  patchesJson6902: "patches",
  patchesStrategicMerge: "patches",
};

/** Returns kustomize's warnings about deprecated fields. */
export const deprecationWarnings = (kustomization: Kustomization): string[] =>
  Object.entries(REPLACED)
    .filter(([field]) => field in kustomization)
    .map(
      ([field, other]) =>
        `# Warning: '${field}' is deprecated. Please use '${other}' instead. Run 'kustomize edit fix' to update your Kustomization automatically.\n`,
    );

/**
 * Parses and validates the text of a kustomization file.
 * @throws CommandError
 */
export function readKustomization(text: string, path: string): Kustomization {
  const [tree = {}] = readDocuments(text, path);
  if (!isObject(tree)) {
    throw new CommandError(`invalid Kustomization: ${path} must contain an object`);
  }
  const { apiVersion: _, kind: __, ...rest } = tree;
  if (Object.keys(rest).length === 0) throw new CommandError("kustomization.yaml is empty");

  const kustomization = decodeDocument<Kustomization>(
    `invalid Kustomization: ${path}`,
    tree,
    FIELDS,
    (name) => rejectField(name, path),
  );
  const { kind } = kustomization;
  if (kind !== undefined && kind !== "Kustomization" && kind !== "Component") {
    throw new CommandError(
      `Failed to read kustomization file under ${path.replace(/\/[^/]*$/, "")}:\nkind should be Kustomization or Component`,
    );
  }
  return kustomization;
}
