const CONTEXT = 3;

interface Line {
  readonly mark: " " | "-" | "+";
  readonly text: string;
}

/** Compares two texts line by line as `diff -u` does, but without its first two lines. Returns "" if they are equal. */
export function unifiedDiff(before: string, after: string): string {
  const lines = compare(linesOf(before), linesOf(after));
  const changed = lines.flatMap(({ mark }, at) => (mark === " " ? [] : [at]));
  let text = "";
  for (let first = 0; first < changed.length; ) {
    let last = first;
    while (last + 1 < changed.length && changed[last + 1]! - changed[last]! <= 2 * CONTEXT + 1) last++;
    const from = Math.max(0, changed[first]! - CONTEXT);
    const hunk = lines.slice(from, changed[last]! + CONTEXT + 1);
    text += `@@ -${rangeOf(lines.slice(0, from), hunk, "+")} +${rangeOf(lines.slice(0, from), hunk, "-")} @@\n`;
    text += hunk.map((line) => `${line.mark}${line.text}\n`).join("");
    first = last + 1;
  }
  return text;
}

const linesOf = (text: string): string[] => (text === "" ? [] : text.replace(/\n$/, "").split("\n"));

/** Returns "FIRST,COUNT" of a hunk in one of the texts. @param other the mark of lines that are only in the other one */
function rangeOf(earlier: readonly Line[], hunk: readonly Line[], other: "+" | "-"): string {
  const count = (lines: readonly Line[]) => lines.filter(({ mark }) => mark !== other).length;
  const [before, length] = [count(earlier), count(hunk)];
  const first = length === 0 ? before : before + 1;
  return length === 1 ? `${first}` : `${first},${length}`;
}

/** Finds the longest common sequence of lines. What isn't in it was removed or added. */
function compare(before: readonly string[], after: readonly string[]): Line[] {
  // common[i][j] is the length of the longest common sequence of the lines from i and from j on.
  const common = Array.from({ length: before.length + 1 }, () => new Uint32Array(after.length + 1));
  for (let i = before.length - 1; i >= 0; i--)
    for (let j = after.length - 1; j >= 0; j--)
      common[i]![j] = before[i] === after[j] ? common[i + 1]![j + 1]! + 1 : Math.max(common[i + 1]![j]!, common[i]![j + 1]!);
  const lines: Line[] = [];
  for (let [i, j] = [0, 0]; i < before.length || j < after.length; ) {
    if (i < before.length && j < after.length && before[i] === after[j]) {
      lines.push({ mark: " ", text: before[i]! });
      i++;
      j++;
    } else if (i < before.length && (j === after.length || common[i + 1]![j]! >= common[i]![j + 1]!))
      lines.push({ mark: "-", text: before[i++]! });
    else lines.push({ mark: "+", text: after[j++]! });
  }
  return lines;
}
