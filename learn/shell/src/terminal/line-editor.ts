const MAX_HISTORY = 200;

/** A readline-style line editor with cursor movement, Backspace and history. */
export class LineEditor {
  private readonly show: (text: string) => void;
  private readonly columns: () => number;
  private readonly history: string[] = [];
  private prompt = "";
  private line = "";
  private at = 0;
  /** The position in the history, counted from its end. 0 is the line that is being typed. */
  private back = 0;

  /** @param columns returns the terminal's width, at which long lines wrap */
  constructor(show: (text: string) => void, columns = () => Number.POSITIVE_INFINITY) {
    this.show = show;
    this.columns = columns;
  }

  get isEmpty(): boolean {
    return this.line === "";
  }

  begin(prompt: string): void {
    this.prompt = prompt;
    this.line = "";
    this.at = 0;
    this.back = 0;
    this.show(prompt);
  }

  /** Takes a key or a character. Returns the line when it is complete. */
  take(key: string): string | undefined {
    const { line, at } = this;
    if (key === "\r" || key === "\n") {
      this.replace(line);
      this.show("\r\n");
      if (line.trim() !== "" && this.history.at(-1) !== line) this.history.push(line);
      if (this.history.length > MAX_HISTORY) this.history.shift();
      return line;
    }
    if (key === "\x7f" || key === "\b") {
      this.replace(line.slice(0, Math.max(0, at - 1)) + line.slice(at), Math.max(0, at - 1));
    } else if (key === "\x1b[3~") {
      this.replace(line.slice(0, at) + line.slice(at + 1), at);
    } else if (key === "\x1b[D") {
      this.replace(line, Math.max(0, at - 1));
    } else if (key === "\x1b[C") {
      this.replace(line, Math.min(line.length, at + 1));
    } else if (key === "\x1b[A") {
      this.recall(1);
    } else if (key === "\x1b[B") {
      this.recall(-1);
    } else if (key === "\x01" || key === "\x1b[H") {
      this.replace(line, 0);
    } else if (key === "\x05" || key === "\x1b[F") {
      this.replace(line);
    } else if (key === "\x15") {
      this.replace(line.slice(at), 0);
    } else if (key >= " " && !key.startsWith("\x1b")) {
      this.replace(line.slice(0, at) + key + line.slice(at), at + key.length);
    }
    return undefined;
  }

  private recall(by: number): void {
    const back = Math.min(this.history.length, Math.max(0, this.back + by));
    if (back === this.back) return;
    this.back = back;
    this.replace(this.history[this.history.length - back] ?? "");
  }

  /** Redraws the line from the first character that differs, and puts the cursor at an index. */
  private replace(line: string, at = line.length): void {
    let text = this.move(this.at, at);
    if (line !== this.line) {
      let same = 0;
      while (same < line.length && line[same] === this.line[same]) same++;
      // A terminal leaves the cursor in the last column until another character follows.
      const wrap = line.length > same && this.getPosition(line.length).column === 0 ? "\r\n" : "";
      const erase = same < this.line.length ? "\x1b[J" : "";
      text =
        this.move(this.at, same) + line.slice(same) + wrap + erase + this.move(line.length, at);
    }
    this.line = line;
    this.at = at;
    if (text !== "") this.show(text);
  }

  private getPosition(index: number): { row: number; column: number } {
    const offset = this.prompt.length + index;
    return { row: Math.floor(offset / this.columns()), column: offset % this.columns() };
  }

  /** Returns the escape sequences that move the cursor between two indexes of the line. */
  private move(fromIndex: number, toIndex: number): string {
    const from = this.getPosition(fromIndex);
    const to = this.getPosition(toIndex);
    const step = (by: number, forward: string, back: string) =>
      by === 0 ? "" : `\x1b[${Math.abs(by)}${by > 0 ? forward : back}`;
    return step(to.row - from.row, "B", "A") + step(to.column - from.column, "C", "D");
  }
}

/** Splits what a terminal sends into keys: escape sequences and single characters. */
export const splitKeys = (typed: string): string[] =>
  typed.match(/\x1b\[[\d;]*[A-Za-z~]|\x1b.|[^\x00-\x1f\x7f\x1b]+|[\s\S]/g) ?? [];
