import { isInt64, normalizeInt64 } from "./int64.ts";

const LITERALS = new Map<string, unknown>(Object.entries({ true: true, false: false, null: null }));
const INTEGER = /^-?\d+$/;
const SPACE = 0x20;
const COMMA = 0x2c;
const LIST_END = 0x5d;
const OBJECT_END = 0x7d;

/**
 * Returns the index of the closing quote of the string that opens at `open`, or the length of the
 * text if the string is unterminated.
 */
export function stringEnd(text: string, open: number): number {
  let end = text.indexOf('"', open + 1);
  while (end !== -1) {
    let slashes = 0;
    while (text.charCodeAt(end - 1 - slashes) === 0x5c) slashes++;
    if (slashes % 2 === 0) return end;
    end = text.indexOf('"', end + 1);
  }
  return text.length;
}

/**
 * Parses valid JSON and preserves integers that fit in 64 bits. Larger ones become the nearest
 * float, as in Kubernetes. This is several times slower than JSON.parse, so it is used only for
 * input with long numbers.
 */
export class ExactReader {
  private readonly text: string;
  private at = 0;

  constructor(text: string) {
    this.text = text;
  }

  value(): unknown {
    this.skipSpaces();
    const first = this.text[this.at];
    if (first === "{") return this.object();
    if (first === "[") return this.list();
    if (first === '"') return this.string();
    const word = this.word();
    const value = LITERALS.has(word) ? LITERALS.get(word) : Number(word);
    if (typeof value !== "number" || Number.isSafeInteger(value) || !INTEGER.test(word)) {
      return value;
    }
    const integer = BigInt(word);
    return isInt64(integer) ? normalizeInt64(integer) : value;
  }

  private object(): Record<string, unknown> {
    const object: Record<string, unknown> = {};
    while (this.more("}")) {
      const key = this.string();
      this.nextChar();
      const value = this.value();
      if (key === "__proto__") {
        Object.defineProperty(object, key, {
          value,
          writable: true,
          enumerable: true,
          configurable: true,
        });
      } else {
        object[key] = value;
      }
    }
    return object;
  }

  private list(): unknown[] {
    const list: unknown[] = [];
    while (this.more("]")) list.push(this.value());
    return list;
  }

  /**
   * Consumes the opening bracket or the comma before the next member. If there is no member,
   * consumes the closing bracket and returns false.
   */
  private more(end: string): boolean {
    const delimiter = this.nextChar();
    this.skipSpaces();
    if (delimiter !== end && this.text[this.at] !== end) return true;
    if (delimiter !== end) this.at++;
    return false;
  }

  /** Consumes and returns the next non-whitespace character. */
  private nextChar(): string {
    this.skipSpaces();
    return this.text.charAt(this.at++);
  }

  private string(): string {
    const start = this.at;
    const end = stringEnd(this.text, start);
    this.at = end + 1;
    const inner = this.text.slice(start + 1, end);
    return inner.includes("\\") ? JSON.parse(`"${inner}"`) : inner;
  }

  /** Reads a number, a boolean or null. */
  private word(): string {
    const start = this.at;
    for (; this.at < this.text.length; this.at++) {
      const code = this.text.charCodeAt(this.at);
      if (code <= SPACE || code === COMMA || code === LIST_END || code === OBJECT_END) break;
    }
    return this.text.slice(start, this.at);
  }

  private skipSpaces(): void {
    while (this.text.charCodeAt(this.at) <= SPACE) this.at++;
  }
}
