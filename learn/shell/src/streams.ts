export interface Output {
  write(text: string): void;
}

export const DISCARD: Output = { write() {} };

/** A program's stdin. Several programs can read from it in turn, as in `while read line`. */
export class Input {
  private readonly source: AsyncIterator<string>;
  private rest = "";
  private isEof = false;

  constructor(source: AsyncIterator<string>) {
    this.source = source;
  }

  static of(text: string): Input {
    return new Input(
      (async function* () {
        if (text !== "") yield text;
      })(),
    );
  }

  /** Returns the available input, or undefined at EOF. */
  async read(): Promise<string | undefined> {
    if (this.rest === "") await this.fill();
    const { rest } = this;
    this.rest = "";
    return rest === "" ? undefined : rest;
  }

  /** Returns a line including its newline, or undefined at EOF. */
  async line(): Promise<string | undefined> {
    while (!this.rest.includes("\n") && !this.isEof) await this.fill();
    const end = this.rest.indexOf("\n");
    const line = end < 0 ? this.rest : this.rest.slice(0, end + 1);
    this.rest = this.rest.slice(line.length);
    return line === "" ? undefined : line;
  }

  async all(): Promise<string> {
    while (!this.isEof) await this.fill();
    return (await this.read()) ?? "";
  }

  private async fill(): Promise<void> {
    if (this.isEof) return;
    const { done, value } = await this.source.next();
    if (done) {
      this.isEof = true;
    } else {
      this.rest += value;
    }
  }
}
