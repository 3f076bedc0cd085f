import { MAX_PATTERN_INSTRUCTIONS, tooLarge } from "../limits.ts";
import { checkProgramSize } from "./regex.ts";
import { innerSchemas, type JsonSchema } from "./structural.ts";

/**
 * Bounds the cost of compiling the patterns in these schemas, estimated from their source.
 * Identical patterns count once.
 * @throws ApiError RequestEntityTooLarge
 */
export function checkPatternBudget(schemas: readonly JsonSchema[]): void {
  const patterns = new Set<string>();
  const collect = (schema: JsonSchema): void => {
    if (schema["pattern"]) patterns.add(schema["pattern"]);
    for (const inner of innerSchemas(schema)) collect(inner);
  };
  for (const schema of schemas) collect(schema);
  let instructions = 0;
  for (const pattern of patterns) {
    instructions += compiledSize(pattern);
    if (instructions > MAX_PATTERN_INSTRUCTIONS) {
      throw tooLarge(
        `limit is ${MAX_PATTERN_INSTRUCTIONS} instructions for all regular expressions of the schemas together`,
      );
    }
  }
}

function compiledSize(pattern: string): number {
  try {
    return checkProgramSize(pattern);
  } catch {
    // A pattern that is too large by itself is never compiled. Validation reports it with its
    // field.
    return 0;
  }
}
