import { command } from "../command.ts";
import { CommandError } from "../errors.ts";
import { changeMetadata, checkMetadataFlags, metadataFlags } from "../objects/labels.ts";
import { type Pairs, splitPairs } from "../objects/pairs.ts";

export const annotate = command({
  name: "annotate",
  summary: "Add, change or remove annotations of objects",
  usage: "[--overwrite] (-f FILE | TYPE NAME) KEY_1=VAL_1 … KEY_N=VAL_N [flags]",
  examples: [
    ["kubectl annotate deployment web note='looks good'", "Add an annotation"],
    ["kubectl annotate deployment web note-", "Remove it"],
  ],
  flags: metadataFlags("kubectl-annotate"),
  async run(call) {
    const { resources, pairs } = splitPairs(call.args, "annotation");
    const changes = parseAnnotations(pairs);
    checkMetadataFlags(call, resources, changes, "annotation");
    await changeMetadata(call, resources, changes, {
      field: "annotations",
      outcome: () => "annotated",
      conflictError: (taken) => {
        const all = taken
          .map(([key, value]) => `'${key}' already has a value (${value})`)
          .join("; ");
        return new CommandError(
          `--overwrite is false but found the following declared annotation(s): ${all}`,
        );
      },
    });
  },
});

/**
 * Parses the arguments "KEY=VALUE" and "KEY-". The value of an annotation may contain "=".
 * @throws CommandError
 */
export function parseAnnotations(specs: readonly string[]): Pairs {
  const set: Record<string, string> = {};
  const remove: string[] = [];
  for (const spec of specs) {
    const equals = spec.indexOf("=");
    if (equals < 0) {
      remove.push(spec.slice(0, -1));
    } else {
      set[spec.slice(0, equals)] = spec.slice(equals + 1);
    }
  }
  const both = remove.filter((key) => Object.hasOwn(set, key));
  if (both.length > 0) {
    throw new CommandError(
      `can not both modify and remove the following annotation(s) in the same command: ${both.join(", ")}`,
    );
  }
  return { set, remove };
}
