import { wildcard } from "./wildcard.ts";

/**
 * Compiles a glob into a predicate for paths. `*` and `?` match within one name, including a
 * leading dot, and the name `**` matches any number of names. A match takes polynomial time, which
 * a regular expression wouldn't guarantee.
 */
export function glob(pattern: string): (path: string) => boolean {
  const parts = pattern.split("/").map((part) => (part === "**" ? undefined : wildcard(part)));
  return (path) => {
    const names = path.split("/");
    // Whether the parts so far match the first n names, for each n.
    let matched = [true, ...names.map(() => false)];
    for (const matches of parts) {
      const before = matched;
      const first = before.indexOf(true);
      if (first === -1) return false;
      matched = matches
        ? [false, ...names.map((name, n) => before[n] === true && matches(name))]
        : before.map((_, n) => n >= first);
    }
    return matched.at(-1) === true;
  };
}
