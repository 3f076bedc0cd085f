/**
 * Limits on the estimated cost of a CustomResourceDefinition's rules,
 * checked when it is written (KEP-2876, "resource constraints").
 */
import type { FieldErrors } from "@flotilla/api";

/** Limit for one expression, multiplied by how often it may run in one object. */
export const MAX_EXPRESSION_COST = 10_000_000;
/** Limit for all expressions of one schema together. */
const MAX_SCHEMA_COST = 100_000_000;
/**
 * An error names at most this many expressions, and only those that cost at least this share of the
 * schema's limit.
 */
const MAX_BLAMED = 4;
const BLAMED_FRACTION = 0.01;

const HINT =
  "try simplifying the rule, or adding maxItems, maxProperties, and maxLength where arrays, maps, and strings are declared";

export const excess = (what: string, cost: number, maxCost: number): string =>
  `${what} exceeds budget by factor of ${factor(cost / maxCost)} (${HINT})`;

/**
 * Formats a factor as upstream does. Factors near 1 get more digits, since "exceeds budget by
 * factor of 1.0x" would be confusing.
 */
function factor(times: number): string {
  if (times > 100) return "more than 100x";
  return `${times.toFixed(times < 1.5 ? 6 : 1)}x`;
}

/**
 * Sums the costs of one schema's expressions, and records the expensive ones for the error message.
 */
export class SchemaCost {
  private total = 0;
  private readonly expensive: { field: string; cost: number }[] = [];

  add(field: string, cost: number): void {
    this.total += cost;
    if (cost >= MAX_SCHEMA_COST * BLAMED_FRACTION) this.expensive.push({ field, cost });
  }

  report(field: string, errors: FieldErrors): void {
    if (this.total <= MAX_SCHEMA_COST) return;
    const blamed = this.expensive.sort((a, b) => b.cost - a.cost).slice(0, MAX_BLAMED);
    for (const one of blamed) {
      errors.forbidden(
        one.field,
        "contributed to estimated rule cost total exceeding cost limit for entire OpenAPIv3 schema",
      );
    }
    const what = "x-kubernetes-validations estimated rule cost total for entire OpenAPIv3 schema";
    errors.forbidden(field, excess(what, this.total, MAX_SCHEMA_COST));
  }
}
