import { type StructuredPatchHunk, structuredPatch } from "diff";

const CONTEXT_LINES = 3;
/**
 * Myers' algorithm takes time quadratic in the number of added and removed lines. This many take
 * about a second at worst.
 */
const MAX_EDITS = 5000;

/**
 * Compares two texts line by line as `diff -u` does, but without the file names. Returns "" if they
 * are equal. If too many lines differ, the result replaces the whole text, which is correct but not
 * minimal.
 * @param before empty, or lines that each end with a line break, like `after`
 */
export function unifiedDiff(before: string, after: string): string {
  const patch = structuredPatch("", "", before, after, "", "", {
    context: CONTEXT_LINES,
    maxEditLength: MAX_EDITS,
  });
  return (patch?.hunks ?? [replaceAll(before, after)]).map(formatHunk).join("");
}

function replaceAll(before: string, after: string): StructuredPatchHunk {
  const marked = (mark: string, text: string) =>
    text
      .split("\n")
      .slice(0, -1)
      .map((line) => mark + line);
  const removed = marked("-", before);
  const added = marked("+", after);
  return {
    oldStart: 1,
    oldLines: removed.length,
    newStart: 1,
    newLines: added.length,
    lines: [...removed, ...added],
  };
}

const formatHunk = ({
  oldStart,
  oldLines,
  newStart,
  newLines,
  lines,
}: StructuredPatchHunk): string =>
  `@@ -${formatRange(oldStart, oldLines)} +${formatRange(newStart, newLines)} @@\n${lines.join("\n")}\n`;

/**
 * Formats a range of lines for a hunk header. GNU diff omits a count of 1, unlike the library's
 * `formatPatch`. An empty range is named by the line before it.
 */
const formatRange = (start: number, count: number): string =>
  count === 1 ? `${start}` : `${count === 0 ? start - 1 : start},${count}`;
