/** The schema of kustomization.yaml (kustomize: api/types). */
import { isObject } from "@flotilla/api";
import { CommandError } from "../errors.ts";
import { readDocuments } from "./documents.ts";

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
  /** Only Secrets have one. */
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

/** The allowed fields of an object. `true` allows any value. Lists are checked item by item. */
interface Fields {
  readonly [name: string]: true | Fields;
}

const OPTIONS: Record<keyof GeneratorOptions, true> = {
  labels: true,
  annotations: true,
  disableNameSuffixHash: true,
  immutable: true,
};
const SELECTOR: Record<keyof Selector, true> = {
  group: true,
  version: true,
  kind: true,
  name: true,
  namespace: true,
  labelSelector: true,
  annotationSelector: true,
};
const PATCH: Record<keyof Patch, true | Fields> = {
  path: true,
  patch: true,
  target: SELECTOR,
  options: { allowNameChange: true, allowKindChange: true },
};
const CONFIG_MAP = {
  name: true,
  namespace: true,
  behavior: true,
  literals: true,
  files: true,
  envs: true,
  env: true,
  options: OPTIONS,
} as const;
const SECRET: Record<keyof Generator, true | Fields> = { ...CONFIG_MAP, type: true };
const FIELD_OPTIONS: Record<keyof FieldOptions, true> = {
  delimiter: true,
  index: true,
  create: true,
};
const REPLACEMENT: Record<keyof Replacement, true | Fields> = {
  path: true,
  source: { ...SELECTOR, fieldPath: true, options: FIELD_OPTIONS },
  sourceValue: true,
  targets: { select: SELECTOR, reject: SELECTOR, fieldPaths: true, options: FIELD_OPTIONS },
};
const LABELS: Record<keyof Labels, true | Fields> = {
  pairs: true,
  includeSelectors: true,
  includeTemplates: true,
  fields: { path: true, kind: true, group: true, version: true, create: true },
};
const IMAGE: Record<keyof Image, true> = {
  name: true,
  newName: true,
  newTag: true,
  tagSuffix: true,
  digest: true,
};

const FIELDS: Record<keyof Kustomization, true | Fields> = {
  apiVersion: true,
  kind: true,
  metadata: true,
  resources: true,
  bases: true,
  components: true,
  namespace: true,
  namePrefix: true,
  nameSuffix: true,
  commonLabels: true,
  labels: LABELS,
  commonAnnotations: true,
  configMapGenerator: CONFIG_MAP,
  secretGenerator: SECRET,
  generatorOptions: OPTIONS,
  images: IMAGE,
  replicas: { name: true, count: true },
  patches: PATCH,
  patchesStrategicMerge: true,
  patchesJson6902: PATCH,
  replacements: REPLACEMENT,
  sortOptions: { order: true },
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

/** @throws CommandError on an unknown field, so that typos aren't ignored */
function checkFields(value: unknown, fields: Fields, path: string): void {
  if (Array.isArray(value)) for (const item of value) checkFields(item, fields, path);
  if (!isObject(value)) return;
  for (const [name, member] of Object.entries(value)) {
    const inner = Object.hasOwn(fields, name) ? fields[name] : undefined;
    if (!inner && UNSUPPORTED.includes(name))
      throw new CommandError(`this kubectl can't use the field ${JSON.stringify(name)} of ${path}`);
    if (!inner)
      throw new CommandError(`invalid Kustomization: json: unknown field ${JSON.stringify(name)}`);
    if (inner !== true) checkFields(member, inner, path);
  }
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

/** @throws CommandError */
export function readKustomization(text: string, path: string): Kustomization {
  const [tree = {}] = readDocuments(text, path);
  if (!isObject(tree))
    throw new CommandError(`invalid Kustomization: ${path} must contain an object`);
  const { apiVersion: _, kind, ...rest } = tree;
  if (Object.keys(rest).length === 0) throw new CommandError("kustomization.yaml is empty");
  checkFields(tree, FIELDS, path);
  if (kind !== undefined && kind !== "Kustomization" && kind !== "Component")
    throw new CommandError(
      `Failed to read kustomization file under ${path.replace(/\/[^/]*$/, "")}:\nkind should be Kustomization or Component`,
    );
  // Its fields were checked above, and their values are checked where they are used.
  return tree as Kustomization;
}
