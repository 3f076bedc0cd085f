import { Queue } from "@flotilla/base";

/**
 * The terminal's line discipline: programs read whole lines, which are echoed as they are typed, or
 * single keys in raw mode. Nothing is echoed until a program reads, because type-ahead belongs to
 * the next command and would be mixed into this one's output.
 */
export class LineInput implements AsyncIterator<string> {
  private readonly texts = new Queue<string>();
  private readonly show: (text: string) => void;
  /** Called at Ctrl-C. */
  private readonly interrupt: () => void;
  private line = "";
  private isRaw = false;
  /** Type-ahead that hasn't been echoed yet. Undefined once a program reads. */
  private pendingEcho: string | undefined = "";

  constructor(show: (text: string) => void, interrupt: () => void) {
    this.show = show;
    this.interrupt = interrupt;
  }

  /** Returns the next text for the program. */
  next(): Promise<IteratorResult<string, undefined>> {
    if (this.pendingEcho) this.show(this.pendingEcho);
    this.pendingEcho = undefined;
    return this.texts.next();
  }

  /** Switches to raw mode. Returns a function that switches back. */
  enterRawMode(): () => void {
    this.isRaw = true;
    return () => {
      this.isRaw = false;
    };
  }

  take(key: string): void {
    if (this.isRaw) return this.texts.push(key);
    if (key === "\x03") {
      this.show("^C\r\n");
      this.line = "";
      this.interrupt();
    } else if (key === "\x04") {
      if (this.line === "") {
        this.texts.end();
      } else {
        this.texts.push(this.line);
      }
      this.line = "";
    } else if (key === "\x7f" || key === "\b") {
      if (this.line !== "") this.echo("\b \b");
      this.line = this.line.slice(0, -1);
    } else if (key === "\r" || key === "\n") {
      this.echo("\r\n");
      this.texts.push(`${this.line}\n`);
      this.line = "";
    } else if (!key.startsWith("\x1b")) {
      this.echo(key);
      this.line += key;
    }
  }

  private echo(text: string): void {
    if (this.pendingEcho === undefined) {
      this.show(text);
    } else {
      this.pendingEcho += text;
    }
  }

  /** Returns the unread input. */
  rest(): string {
    return this.texts.rest().join("") + this.line;
  }
}
