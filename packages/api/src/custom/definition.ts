/**
 * Turns each version of a CustomResourceDefinition into a ResourceDefinition, like the definition
 * of a built-in kind.
 */
import { ALL_VERBS, defineResource, scaleSubresource, statusOnlySubresource } from "../define.ts";
import type {
  KindVersion,
  KindVersions,
  ResourceDefinition,
  Strategy,
  ValidationContext,
} from "../definition.ts";
import { type FieldError, FieldErrors, type FieldErrorType } from "../field-error.ts";
import { jsonEqual } from "../json-equal.ts";
import { finalizerWarnings } from "../meta/validate.ts";
import { resourceType } from "../resource-type.ts";
import type { Shape } from "../schema/shape.ts";
import type { KubeObject } from "../types.ts";
import { compareVersions } from "../versions.ts";
import { getColumns } from "./columns.ts";
import type { CrdVersion, CustomResourceDefinition } from "./crd.ts";
import { validateEmbedded } from "./embedded.ts";
import { simplePath } from "./jsonpath.ts";
import { validateLists } from "./lists.ts";
import { publishedSchema } from "./openapi.ts";
import { defaultObject, pruneObject } from "./prune.ts";
import { withoutRegexBudget } from "./regex.ts";
import { type ScalePaths, scaleView, validateScale, validateScaleStatus } from "./scale.ts";
import { selectableFields } from "./selectable-fields.ts";
import { customShape } from "./shape.ts";
import { type Convert, createStorageView } from "./storage.ts";
import { buildStructural, type JsonSchema, type Structural } from "./structural.ts";
import { validatePart, validateValue } from "./validate.ts";

/**
 * Evaluates a schema's x-kubernetes-validations on an object.
 * @param old the stored object, on update
 * @param warn receives the ratcheted errors: those for values that the update leaves unchanged
 */
export type RuleCheck = (
  obj: KubeObject,
  old: KubeObject | undefined,
  errors: FieldErrors,
  warn?: ValidationContext["warn"],
) => void;

export interface CustomDeps {
  /** Returns undefined if the schema has no rules. */
  rules(schema: Structural): RuleCheck | undefined;
  /**
   * Returns the function that converts objects if the definition has the conversion strategy
   * Webhook.
   */
  converter(crd: CustomResourceDefinition): Convert;
}

/**
 * The schema of one version and its rules. They are only built when the first object is read or
 * written, because schemas are large and many definitions are never used.
 */
class LazySchema implements KindVersion {
  readonly source: JsonSchema;
  readonly scale: ScalePaths | undefined;
  private readonly deps: CustomDeps;
  private builtSchema: Structural | undefined;
  private compiled: { rules: RuleCheck | undefined } | undefined;
  private builtShape: Shape | undefined;

  constructor(source: JsonSchema, deps: CustomDeps, scale: ScalePaths | undefined) {
    this.source = source;
    this.scale = scale;
    this.deps = deps;
  }

  get schema(): Structural {
    return (this.builtSchema ??= buildStructural(this.source));
  }

  get rules(): RuleCheck | undefined {
    // The first object doesn't pay for the rules' patterns, which the definition has paid for.
    this.compiled ??= { rules: withoutRegexBudget(() => this.deps.rules(this.schema)) };
    return this.compiled.rules;
  }

  get shape(): Shape {
    return (this.builtShape ??= customShape(this.schema));
  }

  get scalePath(): readonly string[] | undefined {
    return this.scale && simplePath(this.scale.specReplicasPath);
  }
}

/** Returns a definition for each version that is served. */
export function customDefinitions(
  crd: CustomResourceDefinition,
  deps: CustomDeps,
): ResourceDefinition[] {
  const { group, versions } = crd.spec;
  const schemas = new Map(
    versions.map(({ name, schema, subresources }) => [
      `${group}/${name}`,
      new LazySchema((schema?.openAPIV3Schema ?? {}) as JsonSchema, deps, subresources?.scale),
    ]),
  );
  const webhook = crd.spec.conversion?.strategy === "Webhook" ? deps.converter(crd) : undefined;
  return versions
    .filter(({ served }) => served)
    .map((version) => customDefinition(crd, version, schemas, webhook));
}

/** @param schemas the schemas of all versions, by apiVersion */
function customDefinition(
  crd: CustomResourceDefinition,
  version: CrdVersion,
  schemas: ReadonlyMap<string, LazySchema>,
  webhook: Convert | undefined,
): ResourceDefinition {
  const { spec, status } = crd;
  const names = { ...spec.names, ...withoutEmpty(status?.acceptedNames) };
  const lazy = schemas.get(`${spec.group}/${version.name}`)!;
  const hasStatus = version.subresources?.status !== undefined;
  const { scale } = lazy;
  const type = resourceType(spec.group, version.name, names.plural, names.kind, {
    namespaced: spec.scope === "Namespaced",
  });

  const definition = defineResource(type, {
    singular: names.singular ?? names.kind.toLowerCase(),
    shortNames: names.shortNames ?? [],
    categories: names.categories ?? [],
    verbs: ALL_VERBS,
    storage: createStorageView(
      crd,
      version.name,
      (apiVersion = "") => schemas.get(apiVersion)?.schema,
      webhook,
    ),
    subresources: [
      ...(hasStatus ? [statusOnlySubresource<KubeObject>(names.kind, statusStrategy(lazy))] : []),
      ...(scale ? [scaleSubresource<KubeObject>()] : []),
    ],
    ...(scale ? { scale: scaleView(scale) } : {}),
    table: getColumns(version.additionalPrinterColumns as Parameters<typeof getColumns>[0]),
    defaults: (obj) => defaultObject(lazy.schema, obj),
    ...(version.deprecated
      ? { deprecation: version.deprecationWarning || formatDeprecationWarning(crd, version.name) }
      : {}),
    strategy: createStrategy(lazy, hasStatus),
    selectableFields: selectableFields(version),
  });

  return {
    ...definition,
    schema: `${spec.group}/${version.name}.${names.kind}`,
    listKind: names.listKind ?? `${names.kind}List`,
    versions: createKindVersions(crd, schemas, webhook),
    custom: {
      crd,
      conform: (tree, applied) => pruneObject(lazy.schema, tree, applied),
      get shape() {
        return lazy.shape;
      },
      get openApi() {
        return publishedSchema(lazy.source);
      },
    },
  };
}

/**
 * Returns the versions of a custom resource for its field managers. Without a webhook, a conversion
 * only changes the apiVersion. It removes no fields, so an object that is converted there and back
 * stays the same.
 */
function createKindVersions(
  crd: CustomResourceDefinition,
  schemas: ReadonlyMap<string, LazySchema>,
  webhook: Convert | undefined,
): KindVersions {
  return {
    mayHaveChanged: (crd.metadata.generation ?? 1) > 1,
    find: (apiVersion) => schemas.get(apiVersion),
    convert: (obj, apiVersion) =>
      webhook
        ? webhook([obj], apiVersion.slice(`${crd.spec.group}/`.length)).then(
            ([converted]) => converted!,
          )
        : { ...obj, apiVersion },
  };
}

/**
 * Returns the warning about a deprecated version. It recommends the newest served version that
 * isn't deprecated.
 */
function formatDeprecationWarning({ spec }: CustomResourceDefinition, deprecated: string): string {
  const { group, names, versions } = spec;
  const newer = versions.filter(
    ({ name, served, deprecated: too }) => served && !too && compareVersions(name, deprecated) < 0,
  );
  const [best] = newer.map(({ name }) => name).sort(compareVersions);
  return `${group}/${deprecated} ${names.kind} is deprecated${best ? `; use ${group}/${best} ${names.kind}` : ""}`;
}

function withoutEmpty(
  names: object | undefined,
): Partial<CustomResourceDefinition["spec"]["names"]> {
  return Object.fromEntries(
    Object.entries(names ?? {}).filter(([, value]) => value !== "" && value !== undefined),
  );
}

function validateObject(
  lazy: LazySchema,
  obj: KubeObject,
  old: KubeObject | undefined,
  errors: FieldErrors,
  ctx?: ValidationContext,
): void {
  const { schema, scale } = lazy;
  // Errors for unchanged values are ratcheted, except for apiVersion and kind (KEP-4008).
  validateValue(schema.source, obj, "", errors, {
    old: old && { ...old, apiVersion: undefined, kind: undefined },
  });
  if (scale) validateScale(scale, obj, errors);
  validateEmbedded(schema, obj, "", errors);
  validateListsAndRules(lazy, obj, old, errors, ctx);
}

/**
 * Validates only the status, so that a controller can update it even if the rest of the object is
 * invalid.
 */
function validateStatus(
  lazy: LazySchema,
  obj: KubeObject,
  old: KubeObject,
  errors: FieldErrors,
  ctx: ValidationContext,
): void {
  const status = lazy.schema.properties.get("status");
  if (status && obj["status"] !== undefined) {
    validatePart(status.source, obj["status"], "status", errors, { old: old["status"] });
  }
  if (lazy.scale) validateScaleStatus(lazy.scale, obj, errors);
  validateListsAndRules(lazy, obj, old, errors, ctx);
}

function validateListsAndRules(
  { schema, rules }: LazySchema,
  obj: KubeObject,
  old: KubeObject | undefined,
  errors: FieldErrors,
  ctx?: ValidationContext,
): void {
  errors.append(duplicateItems(schema, obj, old));
  if (!rules) return;
  if (errors.list.some(({ type }) => BLOCKS_RULES.has(type))) {
    errors.invalid("<nil>", undefined, RULES_SKIPPED);
  } else {
    rules(obj, old, errors, ctx?.warn);
  }
}

/** Returns errors for duplicate list items, unless the old object already had such errors. */
function duplicateItems(
  schema: Structural,
  obj: KubeObject,
  old: KubeObject | undefined,
): readonly FieldError[] {
  const collectErrors = (object: KubeObject) => {
    const errors = new FieldErrors();
    validateLists(schema, object, "", errors);
    return errors.list;
  };
  const found = collectErrors(obj);
  return found.length === 0 || (old && collectErrors(old).length > 0) ? [] : found;
}

/**
 * After errors of these types the rules don't run, because they rely on correct types, sizes and
 * required members.
 */
const BLOCKS_RULES = new Set<FieldErrorType>([
  "FieldValueNotSupported",
  "FieldValueRequired",
  "FieldValueTooLong",
  "FieldValueTooMany",
  "FieldValueTypeInvalid",
]);
const RULES_SKIPPED =
  "some validation rules were not checked because the object was invalid; correct the existing errors to complete validation";

function createStrategy(lazy: LazySchema, hasStatus: boolean): Strategy<KubeObject> {
  return {
    tracksGeneration: true,
    allowUnconditionalUpdate: false,
    specChanged: (obj, old) => differs(obj, old, hasStatus),
    prepareForCreate(obj) {
      if (hasStatus) delete obj["status"];
    },
    prepareForUpdate(obj, old) {
      if (hasStatus && old["status"] === undefined) delete obj["status"];
    },
    validateCreate: (obj, errors) => validateObject(lazy, obj, undefined, errors),
    validateUpdate: (obj, old, errors, ctx) => validateObject(lazy, obj, old, errors, ctx),
    warnings: finalizerWarnings,
  };
}

/**
 * Returns whether anything but the metadata differs. The status is ignored, too, if it is a
 * subresource.
 */
function differs(obj: KubeObject, old: KubeObject, hasStatus: boolean): boolean {
  const ignored = new Set(["metadata", "apiVersion", "kind", ...(hasStatus ? ["status"] : [])]);
  const keys = new Set(
    [...Object.keys(obj), ...Object.keys(old)].filter((key) => !ignored.has(key)),
  );
  return [...keys].some((key) => !jsonEqual(obj[key], old[key]));
}

function statusStrategy(lazy: LazySchema) {
  return {
    validateUpdate: (
      obj: KubeObject,
      old: KubeObject,
      errors: FieldErrors,
      ctx: ValidationContext,
    ) => validateStatus(lazy, obj, old, errors, ctx),
  };
}
