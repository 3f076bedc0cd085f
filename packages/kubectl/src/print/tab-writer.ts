/**
 * Aligns tab-terminated cells, like Go's text/tabwriter. A column spans all adjacent lines that
 * have a cell in it, so each block of lines gets its own widths:
 *
 *   Name:\tweb               Name:   web
 *   Labels:\ta=b             Labels: a=b
 *   Conditions:              Conditions:
 *     Type\tStatus             Type   Status
 */
export interface Layout {
  readonly minWidth: number;
  readonly padding: number;
  /**
   * Whether columns never get narrower than they were before. `kubectl get -w` prints one row at a
   * time.
   */
  readonly remember?: boolean;
}

/** The layout of tables. */
export const TABLE: Layout = { minWidth: 6, padding: 3, remember: true };
/** The layout of `kubectl describe`. */
export const DESCRIPTION: Layout = { minWidth: 0, padding: 2 };

export class TabWriter {
  private readonly layout: Layout;
  private readonly rememberedWidths: number[] = [];

  constructor(layout: Layout) {
    this.layout = layout;
  }

  /** Returns the text with aligned columns. */
  align(text: string): string {
    const lines = text.split("\n").map((line) => line.split("\t"));
    const out: string[] = [];
    this.block(lines, 0, lines.length, [], out);
    return out.join("\n");
  }

  /** Forgets the widths, because another table begins. */
  reset(): void {
    this.rememberedWidths.length = 0;
  }

  private block(
    lines: readonly string[][],
    from: number,
    to: number,
    widths: readonly number[],
    out: string[],
  ): void {
    const column = widths.length;
    const hasCell = (at: number) => at < to && lines[at]?.[column + 1] !== undefined;
    for (let at = from; at < to;) {
      if (!hasCell(at)) {
        out.push(formatLine(lines[at++]!, widths));
        continue;
      }
      let end = at;
      while (hasCell(end)) end++;
      const width = this.width(column, lines.slice(at, end));
      this.block(lines, at, end, [...widths, width], out);
      at = end;
    }
  }

  private width(column: number, lines: readonly string[][]): number {
    const { minWidth, padding, remember } = this.layout;
    const needed = Math.max(
      minWidth,
      ...lines.map((line) => countCodePoints(line[column]!) + padding),
    );
    if (!remember) return needed;
    return (this.rememberedWidths[column] = Math.max(needed, this.rememberedWidths[column] ?? 0));
  }
}

const formatLine = (cells: readonly string[], widths: readonly number[]): string =>
  cells
    .map((cell, at) =>
      widths[at] !== undefined ? cell + " ".repeat(widths[at] - countCodePoints(cell)) : cell,
    )
    .join("");

/** Counts code points rather than UTF-16 units. */
const countCodePoints = (text: string): number =>
  /[\ud800-\udbff]/.test(text) ? [...text].length : text.length;

/** Aligns a standalone text, such as a description. */
export const alignColumns = (text: string, layout: Layout = DESCRIPTION): string =>
  new TabWriter(layout).align(text);
