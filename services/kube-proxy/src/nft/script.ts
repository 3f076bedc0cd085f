import type { NftSet, Ruleset, TableFamily } from "./ruleset.ts";

/** Returns the nft script that atomically replaces all rules. */
export function replaceAll(ruleset: Ruleset): string {
  const lines = [removeAll(ruleset.table, [...ruleset.chains.keys()])];
  for (const [family, chains] of ruleset.chains) {
    lines.push(`table ${family} ${ruleset.table} {`);
    for (const [key, { type, elements, properties = "" }] of ruleset.sets) {
      const [of, name] = key.split(" ");
      if (of !== family) continue;
      const content = elements.size > 0 ? `elements = { ${[...elements].join(", ")} }` : "";
      lines.push(
        `${type.includes(" : ") ? "map" : "set"} ${name} { type ${type}; ${properties} ${content}`,
        "}",
      );
    }
    lines.push(chains, "}");
  }
  return `${lines.join("\n")}\n`;
}

/**
 * Returns the commands that remove the tables. Adding them first avoids an error if they don't
 * exist.
 */
export function removeAll(table: string, families: readonly TableFamily[]): string {
  return families
    .map((family) => `table ${family} ${table} {\n}\ndelete table ${family} ${table}`)
    .join("\n");
}

/**
 * Returns the commands that turn the rules `old` into `next`, or undefined if they are equal.
 * Usually only elements of sets change, when pods come and go.
 */
export function change(old: Ruleset | undefined, next: Ruleset): string | undefined {
  const sameShape =
    old &&
    old.chains.size === next.chains.size &&
    [...next.chains].every(([family, chains]) => old.chains.get(family) === chains) &&
    old.sets.size === next.sets.size &&
    [...next.sets.keys()].every((key) => old.sets.has(key));
  if (!sameShape) return replaceAll(next);
  const lines = [...next.sets].flatMap(([key, set]) => {
    const previous = old.sets.get(key);
    return previous ? elementChanges(next.table, key, previous, set) : [];
  });
  return lines.length > 0 ? `${lines.join("\n")}\n` : undefined;
}

function elementChanges(table: string, key: string, old: NftSet, next: NftSet): string[] {
  const [family, name] = key.split(" ");
  const removed = [...old.elements].filter((element) => !next.elements.has(element));
  const added = [...next.elements].filter((element) => !old.elements.has(element));
  const command = (verb: string, elements: string[]) =>
    elements.length > 0
      ? [`${verb} element ${family} ${table} ${name} { ${elements.join(", ")} }`]
      : [];
  return [...command("delete", removed), ...command("add", added)];
}
