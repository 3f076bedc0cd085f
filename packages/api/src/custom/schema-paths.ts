import { jsonEqual } from "../json-equal.ts";
import type { CrdVersion, CustomResourceDefinition } from "./crd.ts";
import type { JsonSchema } from "./structural.ts";

/** The fields that upstream hoists to the top level if they are the same in all versions. */
const SHARED = ["schema", "subresources", "additionalPrinterColumns", "selectableFields"] as const;

export interface CheckedPart {
  /**
   * The path that upstream's messages name: `spec.versions[0]`, or `spec` for what all versions
   * have in common.
   */
  at: string;
  parts: Partial<Pick<CrdVersion, (typeof SHARED)[number]>>;
  /** Whether the objects have the subresource status, at least in one version. */
  hasStatus: boolean;
}

/**
 * Returns what upstream validates per version, followed by what it validates once for all of them.
 */
export function checkedParts({ spec }: CustomResourceDefinition): CheckedPart[] {
  const versions = spec?.versions ?? [];
  const common = SHARED.filter((name) =>
    versions.every((version) => jsonEqual(version[name], versions[0]?.[name])),
  );
  const pick = (version: CrdVersion | undefined, names: readonly (typeof SHARED)[number][]) =>
    Object.fromEntries(
      names.map((name) => [name, version?.[name]]).filter(([, value]) => value !== undefined),
    );
  const hasStatus = ({ subresources }: CrdVersion) => subresources?.status !== undefined;
  const perVersion = SHARED.filter((name) => !common.includes(name));
  return [
    ...versions.map((version, index) => ({
      at: `spec.versions[${index}]`,
      parts: pick(version, perVersion),
      hasStatus: hasStatus(version),
    })),
    { at: "spec", parts: pick(versions[0], common), hasStatus: versions.some(hasStatus) },
  ];
}

/** Returns a definition's schemas with the paths that upstream's messages name. */
export const schemaPaths = (
  crd: CustomResourceDefinition,
): { path: string; schema: JsonSchema }[] =>
  checkedParts(crd)
    .filter(({ parts }) => parts.schema?.openAPIV3Schema)
    .map(({ at, parts }) => ({
      path: schemaPath(at),
      schema: parts.schema?.openAPIV3Schema as JsonSchema,
    }));

export const schemaPath = (at: string): string =>
  `${at}.${at === "spec" ? "validation" : "schema"}.openAPIV3Schema`;
