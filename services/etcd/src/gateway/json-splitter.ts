import { Code, RpcError } from "@flotilla/rpc";

/**
 * Splits a body into concatenated JSON objects, with or without whitespace between them, as a watch
 * client sends them. Each object is emitted as soon as it is complete. The receiver validates it.
 */
export class JsonSplitter {
  private text = "";
  private at = 0;
  private depth = 0;
  private inString = false;
  private readonly decoder = new TextDecoder();
  private readonly maxChars: number;

  /**
   * Creates a splitter for one body.
   * @param maxChars the length of the longest object that is accepted
   */
  constructor(maxChars: number) {
    this.maxChars = maxChars;
  }

  /**
   * Consumes a chunk, and calls `onText` for each complete object.
   * @throws RpcError if an object is too long, or something other than an object begins
   */
  push(chunk: Uint8Array, onText: (text: string) => void): void {
    this.text += this.decoder.decode(chunk, { stream: true });

    while (this.at < this.text.length) {
      const char = this.text.charAt(this.at++);
      if (this.inString) {
        if (char === "\\") {
          this.at++;
        } else {
          this.inString = char !== '"';
        }
        continue;
      }

      this.inString = char === '"';
      const closing = char === "}" || char === "]";
      if (char === "{" || char === "[") {
        this.depth++;
      } else if (closing) {
        this.depth--;
      }
      if (this.depth > 0 || /\s/.test(char)) continue;
      if (this.depth < 0 || !closing) {
        throw new RpcError(
          Code.INVALID_ARGUMENT,
          `invalid character '${char}' looking for a JSON object`,
        );
      }

      const json = this.text.slice(0, this.at);
      this.text = this.text.slice(this.at);
      this.at = 0;
      onText(json);
    }

    if (this.text.length > this.maxChars) {
      throw new RpcError(
        Code.RESOURCE_EXHAUSTED,
        `the request is longer than ${this.maxChars} characters`,
      );
    }
  }

  /**
   * Checks that the body has ended between two objects.
   * @throws RpcError if the last object is incomplete
   */
  end(): void {
    if (this.depth > 0) throw new RpcError(Code.INVALID_ARGUMENT, "unexpected EOF");
  }
}
