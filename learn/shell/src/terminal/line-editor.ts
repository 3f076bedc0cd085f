const HISTORY_MAX = 200;
const CLEAR_LINE = "\r\x1b[K";

/** A readline-style line editor with cursor movement, Backspace and history. */
export class LineEditor {
  private readonly show: (text: string) => void;
  private readonly history: string[] = [];
  private prompt = "";
  private line = "";
  private at = 0;
  /** The position in the history, counted from its end. 0 is the line that is being typed. */
  private back = 0;

  constructor(show: (text: string) => void) {
    this.show = show;
  }

  get isEmpty(): boolean {
    return this.line === "";
  }

  begin(prompt: string): void {
    this.prompt = prompt;
    this.replace("");
    this.back = 0;
  }

  /** Takes a key or a character. Returns the line when it is complete. */
  take(key: string): string | undefined {
    const { line, at } = this;
    if (key === "\r" || key === "\n") {
      this.show("\r\n");
      if (line.trim() !== "" && this.history.at(-1) !== line) this.history.push(line);
      if (this.history.length > HISTORY_MAX) this.history.shift();
      return line;
    }
    if (key === "\x7f" || key === "\b") this.replace(line.slice(0, Math.max(0, at - 1)) + line.slice(at), Math.max(0, at - 1));
    else if (key === "\x1b[3~") this.replace(line.slice(0, at) + line.slice(at + 1), at);
    else if (key === "\x1b[D") this.replace(line, Math.max(0, at - 1));
    else if (key === "\x1b[C") this.replace(line, Math.min(line.length, at + 1));
    else if (key === "\x1b[A") this.recall(1);
    else if (key === "\x1b[B") this.recall(-1);
    else if (key === "\x01" || key === "\x1b[H") this.replace(line, 0);
    else if (key === "\x05" || key === "\x1b[F") this.replace(line);
    else if (key === "\x15") this.replace(line.slice(at), 0);
    else if (key >= " " && !key.startsWith("\x1b")) this.replace(line.slice(0, at) + key + line.slice(at), at + key.length);
    return undefined;
  }

  private recall(by: number): void {
    const back = Math.min(this.history.length, Math.max(0, this.back + by));
    if (back === this.back) return;
    this.back = back;
    this.replace(this.history[this.history.length - back] ?? "");
  }

  private replace(line: string, at = line.length): void {
    this.line = line;
    this.at = at;
    const behind = line.length - at;
    this.show(`${CLEAR_LINE}${this.prompt}${line}${behind > 0 ? `\x1b[${behind}D` : ""}`);
  }
}

/** Splits what a terminal sends into keys: escape sequences and single characters. */
export const keysOf = (typed: string): string[] => typed.match(/\x1b\[[\d;]*[A-Za-z~]|\x1b.|[^\x00-\x1f\x7f\x1b]+|[\s\S]/g) ?? [];
