import { isDeepStrictEqual } from "node:util";
import { documentToTree, YamlError } from "@flotilla/api/yaml-file.ts";
import {
  isMap,
  isNode,
  isPair,
  isScalar,
  isSeq,
  LineCounter,
  type Pair,
  parseDocument,
  Scalar,
  stringify,
  type YAMLMap,
  type YAMLSeq,
} from "yaml";

const BYTE_ORDER_MARK = "\uFEFF";
/**
 * The options for writing YAML. kubectl reads YAML 1.1, in which strings such as "no" need quotes.
 */
const FORMAT = { compat: "yaml-1.1", lineWidth: 0, indentSeq: false } as const;

type Fields = Record<string, unknown>;

/**
 * Changes top-level fields of a YAML or JSON text, and leaves all other bytes as they are. (The
 * library's own editing keeps comments, but reformats the document.)
 *
 * After each change, the text is parsed again. If it means anything but what was asked for, for
 * example because an alias refers to the changed field, the method throws, and the editor must be
 * discarded.
 */
export class YamlEditor {
  private readonly byteOrderMark: string;
  private readonly newline: string;
  private source: string;
  private parsed: ReturnType<typeof parseMapping>;

  /**
   * Parses a YAML or JSON text.
   * @throws Error if the text is neither empty nor a mapping
   */
  constructor(text: string) {
    this.byteOrderMark = text.startsWith(BYTE_ORDER_MARK) ? BYTE_ORDER_MARK : "";
    this.newline = text.includes("\r\n") ? "\r\n" : "\n";
    this.source = text.slice(this.byteOrderMark.length);
    this.parsed = parseMapping(this.source);
  }

  get text(): string {
    return this.byteOrderMark + this.source;
  }

  get fields(): Readonly<Fields> {
    return this.parsed.fields;
  }

  /**
   * Returns the items of a list. A field that is missing or null has none.
   * @throws Error if the field has another type
   */
  getList(key: string): readonly unknown[] {
    const list = this.fields[key] ?? [];
    if (!Array.isArray(list)) throw new Error(`its field "${key}" is not a list`);
    return list;
  }

  /** Sets a field to a string, with the same kind of quotes as before. */
  setString(key: string, value: string): void {
    if (this.fields[key] === value) return;
    const expected = { ...this.fields, [key]: value };
    const node = this.findOrAddField(key).value;

    const scalar = new Scalar(value);
    if (isScalar(node) && node.type?.startsWith("QUOTE")) scalar.type = node.type;
    const text = this.parsed.root?.flow ? JSON.stringify(value) : stringify(scalar, FORMAT).trim();
    this.replaceValue(key, text);
    this.verify(key, expected);
  }

  /** Adds an item to the end of a list, in the list's style and indentation. */
  append(key: string, item: object): void {
    const expected = { ...this.fields, [key]: [...this.getList(key), item] };
    const field = this.findOrAddField(key);
    const list = isSeq(field.value) && field.value.items.length > 0 ? field.value : undefined;

    if (list?.flow) {
      const end = findContentEnd(list.items.at(-1));
      this.splice(end, end, `, ${JSON.stringify(item)}`);
    } else if (list) {
      this.insertLines(findContentEnd(list), findIndicator(list, 0), stringify([item], FORMAT));
    } else if (this.parsed.root?.flow) {
      this.replaceValue(key, JSON.stringify([item]));
    } else {
      this.replaceValue(key, "");
      const [keyStart, keyEnd] = getRange(field.key);
      this.insertLines(keyEnd, keyStart, stringify([item], FORMAT));
    }
    this.verify(key, expected);
  }

  /** Removes an item from a list. Comments above and below the item stay. */
  remove(key: string, index: number): void {
    const remaining = this.getList(key).toSpliced(index, 1);
    const list = this.findOrAddField(key).value;
    if (!isSeq(list)) throw new Error(`its field "${key}" is defined by an alias`);
    const item = list.items[index];

    if (list.flow && remaining.length === 0) {
      this.replaceValue(key, "[]");
    } else if (list.flow) {
      const [start, end] = getRange(item);
      // Each comma is part of the item that follows it. The later of the two cuts comes first.
      if (index === 0) this.removeComma(findIndicator(list, 1));
      this.splice(start, end, "");
      if (index > 0) this.removeComma(findIndicator(list, index));
    } else {
      const previousLineEnd = this.findLineEnd(this.findLineStart(findIndicator(list, index)));
      this.splice(previousLineEnd, this.findLineEnd(findContentEnd(item)), "");
    }
    this.verify(key, {
      ...this.fields,
      [key]: remaining.length > 0 || list.flow ? remaining : null,
    });
  }

  /**
   * Returns the top-level field with this key. If a key is repeated, the last one counts, as it
   * does for kubectl.
   */
  private findField(key: string): Pair | undefined {
    return this.parsed.root?.items.findLast((pair) => isScalar(pair.key) && pair.key.value === key);
  }

  private findOrAddField(key: string): Pair {
    const existing = this.findField(key);
    if (existing) return existing;
    if (key in this.fields) throw new Error(`its field "${key}" is defined by an alias`);

    const { root } = this.parsed;
    if (!root) {
      const separator = /(^|\n)$/.test(this.source) ? "" : this.newline;
      this.source += `${separator}${key}:${this.newline}`;
    } else if (root.flow) {
      const last = root.items.at(-1);
      const end = last ? findContentEnd(last) : getRange(root)[0] + 1;
      this.splice(end, end, `${last ? ", " : ""}"${key}": null`);
    } else {
      this.insertLines(findContentEnd(root), getRange(root.items[0]?.key)[0], `${key}:`);
    }
    this.verify(key, { ...this.fields, [key]: null });
    return this.findField(key)!;
  }

  private replaceValue(key: string, text: string): void {
    const field = this.findOrAddField(key);
    const [start, end] = getRange(field.value);
    const afterColon = this.source.indexOf(":", getRange(field.key)[1]) + 1;

    if (start === end) {
      this.splice(afterColon, afterColon, text && ` ${text}`);
    } else {
      this.splice(text === "" ? afterColon : start, end, text);
    }
  }

  /** Inserts lines below the one that ends at or after `after`, indented as far as `alignWith`. */
  private insertLines(after: number, alignWith: number, lines: string): void {
    const indent = " ".repeat(alignWith - this.findLineStart(alignWith));
    const indented = lines.trimEnd().split("\n");
    const end = this.findLineEnd(after);
    this.splice(end, end, indented.map((line) => this.newline + indent + line).join(""));
  }

  private removeComma(offset: number): void {
    this.splice(offset, offset + (this.source[offset + 1] === " " ? 2 : 1), "");
  }

  private findLineStart(offset: number): number {
    return this.source.slice(0, offset).lastIndexOf("\n") + 1;
  }

  /** Returns the offset of the line break of the line that has the character before `offset`. */
  private findLineEnd(offset: number): number {
    const end = this.source.indexOf("\n", offset - 1);
    if (end === -1) return this.source.length;
    return this.source[end - 1] === "\r" ? end - 1 : end;
  }

  private splice(start: number, end: number, text: string): void {
    this.source = this.source.slice(0, start) + text + this.source.slice(end);
  }

  private verify(key: string, expected: Fields): void {
    const message = `its field "${key}" can't be changed without affecting the rest of the file`;
    try {
      this.parsed = parseMapping(this.source);
    } catch (error) {
      throw new Error(message, { cause: error });
    }
    if (!isDeepStrictEqual(this.fields, expected)) throw new Error(message);
  }
}

function parseMapping(source: string): { root: YAMLMap | undefined; fields: Fields } {
  const lineCounter = new LineCounter();
  const document = parseDocument(source, {
    lineCounter,
    keepSourceTokens: true,
    merge: true,
    uniqueKeys: false,
    // With this level, the library also accepts several documents. kubectl reads the first one.
    logLevel: "silent",
  });
  let tree: unknown;
  try {
    tree = documentToTree(document, lineCounter);
  } catch (error) {
    if (!(error instanceof YamlError)) throw error;
    throw new Error(`it is not valid YAML: ${error.message}`, { cause: error });
  }

  const { contents } = document;
  if (isMap(contents)) return { root: contents, fields: tree as Fields };
  if (tree !== null) throw new Error("it is not a mapping");
  return { root: undefined, fields: {} };
}

/** Returns the offsets of a node's first character and of the one after its last. */
function getRange(node: unknown): [number, number] {
  if (!isNode(node) || !node.range) throw new Error("it has a key without a value");
  return [node.range[0], node.range[1]];
}

/** Returns where a node ends. The range of a block collection may include the comments after it. */
function findContentEnd(node: unknown): number {
  if (isPair(node)) {
    const hasValue = isNode(node.value) && getRange(node.value)[0] < getRange(node.value)[1];
    return findContentEnd(hasValue ? node.value : node.key);
  }
  if ((isMap(node) || isSeq(node)) && !node.flow) return findContentEnd(node.items.at(-1));
  return getRange(node)[1];
}

/** Returns the offset of the dash or the comma before an item. */
function findIndicator({ srcToken }: YAMLSeq, index: number): number {
  const tokens = srcToken && "items" in srcToken ? srcToken.items[index]!.start : [];
  return tokens.find(({ type }) => type === "seq-item-ind" || type === "comma")!.offset;
}
