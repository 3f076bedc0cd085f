import { Queue } from "@flotilla/base";

/**
 * What a program reads from a terminal: whole lines, which are shown as they are typed. A program can also take each key itself. As long
 * as no program reads, nothing is shown: the text belongs to the next command, and would stand in the output of this one.
 */
export class LineInput implements AsyncIterator<string> {
  private readonly texts = new Queue<string>();
  private readonly show: (text: string) => void;
  /** Called at Ctrl-C. */
  private readonly interrupt: () => void;
  private line = "";
  private isRaw = false;
  /** What has been typed before a program reads. Undefined as soon as one does. */
  private unshown: string | undefined = "";

  constructor(show: (text: string) => void, interrupt: () => void) {
    this.show = show;
    this.interrupt = interrupt;
  }

  /** Returns the next text for the program. */
  next(): Promise<IteratorResult<string, undefined>> {
    if (this.unshown) this.show(this.unshown);
    this.unshown = undefined;
    return this.texts.next();
  }

  /** From now on each key arrives as it is. Returns a function that ends this. */
  takeKeys(): () => void {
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
      if (this.line === "") this.texts.end();
      else this.texts.push(this.line);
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
    if (this.unshown === undefined) this.show(text);
    else this.unshown += text;
  }

  /** Returns what nobody has read. */
  rest(): string {
    return this.texts.rest().join("") + this.line;
  }
}
