import { readdirSync } from "node:fs";
import { join } from "node:path";
import { decodePath, encodePath } from "@flotilla/process/raw-paths.ts";
import type { FileSelection } from "@flotilla/rpc/node";

/**
 * Returns the relative paths of the selected files and directories. A directory stands for all that
 * is in it. It is only listed itself if no pattern is below it, so the pattern "etc/*" selects the
 * entries of etc, but not etc. Symlinks are never followed.
 */
export function selectPaths(root: string, { exclude, include }: FileSelection): string[] {
  const rules = [
    ...exclude.map((pattern) => ({ names: pattern.split("/"), selects: false })),
    ...include.map((pattern) => ({ names: pattern.split("/"), selects: true })),
  ];
  const visit = (parents: readonly string[], parent: { isSelected: boolean }): string[] =>
    readdirSync(encodePath(join(root, ...parents)), {
      withFileTypes: true,
      encoding: "buffer",
    }).flatMap((entry) => {
      const path = [...parents, decodePath(entry.name)];
      const matching = rules.filter(({ names }) =>
        path.every((name, at) => names[at] === name || names[at] === "*"),
      );
      // Of two patterns with the same length, the one that excludes comes first.
      const isSelected =
        matching.find(({ names }) => names.length === path.length)?.selects ?? parent.isSelected;
      if (entry.isDirectory() && matching.some(({ names }) => names.length > path.length)) {
        return visit(path, { isSelected });
      }
      return isSelected ? [path.join("/")] : [];
    });
  return visit([], { isSelected: true });
}
