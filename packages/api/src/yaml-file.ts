// Parses the YAML files of users. The library alone returns cyclic, shared and arbitrarily deep
// values, and types that JSON doesn't have. Request bodies have stricter limits (decode/).
import {
  type Document,
  type DocumentOptions,
  isAlias,
  isCollection,
  isMap,
  isPair,
  isScalar,
  Lexer,
  LineCounter,
  type Node,
  type ParseOptions,
  parseAllDocuments,
  type SchemaOptions,
} from "yaml";
import { cloneJson } from "./json-equal.ts";

export type YamlOptions = ParseOptions & DocumentOptions & SchemaOptions;

/**
 * Thrown when a text isn't YAML that Flotilla accepts. The message is one line, and has no file
 * name.
 */
export class YamlError extends Error {
  override name = "YamlError";
}

const MAX_DEPTH = 200;
/** The parser needs several hundred bytes of memory for each token. */
const MAX_TOKENS = 3_000_000;
/** The library searches the document for the anchor of each alias. */
const MAX_ALIASES = 5_000;
/** How much aliases may add to a text. Each value and each character of a string counts as one. */
const MAX_ALIASED_SIZE = 5_000_000;
/** The library would turn these into a Set, a Map or a Date. */
const UNSUPPORTED_TAG = /^tag:yaml\.org,2002:(set|omap|pairs|timestamp)$/;

/**
 * Returns the documents of a text, in YAML or JSON. Each is a tree of JSON's types that shares no
 * nodes, or null if it is empty.
 * @throws YamlError
 */
export function parseYamlDocuments(text: string, options: YamlOptions = {}): unknown[] {
  requireFewTokens(text);

  const lineCounter = new LineCounter();
  const limits = new Limits(lineCounter, { allowsDuplicates: options.uniqueKeys === false });
  // The library's search for duplicate keys takes quadratic time.
  const own = { lineCounter, logLevel: "error", uniqueKeys: false } as const;
  return parseAllDocuments(text, { ...options, ...own }).map((each) => toTree(each, limits));
}

/**
 * Returns the tree of a document that the caller has parsed itself, in order to edit it.
 * @throws YamlError
 */
export const documentToTree = (document: Document, lineCounter: LineCounter): unknown =>
  toTree(document, new Limits(lineCounter, { allowsDuplicates: true }));

/**
 * Works like `parseYamlDocuments`, for a text with one document. Returns null if there is none.
 * @throws YamlError
 */
export function parseYaml(text: string, options?: YamlOptions): unknown {
  const documents = parseYamlDocuments(text, options).filter((document) => document !== null);
  if (documents.length > 1) throw new YamlError(`it has ${documents.length} documents, not one`);
  return documents[0] ?? null;
}

/** Works like `parseYaml`, but returns undefined if the text is invalid. */
export function tryParseYaml(text: string): unknown {
  try {
    return parseYaml(text);
  } catch (error) {
    if (error instanceof YamlError) return undefined;
    throw error;
  }
}

/**
 * Applies the same limit of depth to a document that a JSON parser has read, and returns it.
 * @throws YamlError
 */
export function requireShallow(document: unknown, depth = 0): unknown {
  if (depth > MAX_DEPTH) throw new YamlError("exceeded max depth");
  if (typeof document === "object" && document !== null) {
    for (const member of Object.values(document)) requireShallow(member, depth + 1);
  }
  return document;
}

function requireFewTokens(text: string): void {
  if (text.length < MAX_TOKENS / 2) return;

  let tokens = 0;
  for (const _ of new Lexer().lex(text)) {
    if (++tokens > MAX_TOKENS) throw new YamlError(`it has more than ${MAX_TOKENS} tokens`);
  }
}

function toTree(document: Document, limits: Limits): unknown {
  const [error] = document.errors;
  if (error?.code === "RESOURCE_EXHAUSTION") throw new YamlError("exceeded max depth");
  // The other lines of the message quote the text, which may have credentials.
  if (error) throw new YamlError(error.message.replace(/:?\n.*/s, ""), { cause: error });

  limits.check(document);
  try {
    return cloneJson(document.toJS({ maxAliasCount: -1 }));
  } catch (error) {
    // The library finds invalid merge keys only now.
    if (error instanceof Error && error.name === "Error") {
      throw new YamlError(error.message, { cause: error });
    }
    throw error;
  }
}

/** The extent of a node after its aliases are expanded. */
interface Extent {
  size: number;
  height: number;
}

/** Measures the documents of one text, without expanding their aliases. */
class Limits {
  private readonly lines: LineCounter;
  private readonly allowsDuplicates: boolean;
  /** An anchor has no extent while its node is being measured. */
  private readonly anchors = new Map<string, { node: Node; extent?: Extent }>();
  private aliases = 0;
  private aliasedSize = 0;

  constructor(lines: LineCounter, { allowsDuplicates }: { allowsDuplicates: boolean }) {
    this.lines = lines;
    this.allowsDuplicates = allowsDuplicates;
  }

  /**
   * Checks a document against the limits. It also replaces binary scalars with their text, as
   * Kubernetes does.
   */
  check(document: Document): void {
    this.anchors.clear();
    this.aliases = 0;
    if (document.contents) this.measure(document.contents, 0);
  }

  private measure(node: Node, depth: number): Extent {
    if (depth > MAX_DEPTH) this.fail(node, "exceeded max depth");
    if (isAlias(node)) return this.measureAlias(node, node.source, depth);
    if (node.tag && UNSUPPORTED_TAG.test(node.tag)) this.fail(node, `unsupported tag ${node.tag}`);

    const anchored: { node: Node; extent?: Extent } = { node };
    if (node.anchor) this.anchors.set(node.anchor, anchored);

    const extent = { size: 1, height: 0 };
    if (isScalar(node)) {
      if (node.value instanceof Uint8Array) node.value = new TextDecoder().decode(node.value);
      if (typeof node.value === "string") extent.size += node.value.length;
    }
    for (const child of this.listChildren(node)) {
      const { size, height } = this.measure(child, depth + 1);
      extent.size += size;
      extent.height = Math.max(extent.height, height + 1);
    }
    anchored.extent = extent;
    return extent;
  }

  private *listChildren(node: Node): Generator<Node> {
    if (!isCollection(node)) return;

    const keys = new Set<unknown>();
    for (const item of node.items) {
      if (!isPair<Node | null, Node | null>(item)) {
        if (item) yield item as Node;
        continue;
      }

      const key = isAlias(item.key) ? this.anchors.get(item.key.source)?.node : item.key;
      // This is what "{{ .Values.name }}" means in a template that Helm hasn't rendered.
      if (isCollection(key)) this.fail(key, "invalid map key: it is a map or a list");
      if (isScalar(key) && isMap(node) && !this.allowsDuplicates) {
        if (keys.has(key.value)) this.fail(key, "Map keys must be unique");
        keys.add(key.value);
      }
      if (item.key) yield item.key;
      if (item.value) yield item.value;
    }
  }

  private measureAlias(node: Node, name: string, depth: number): Extent {
    if (!this.anchors.has(name)) this.fail(node, `unknown anchor '${name}' referenced`);
    const extent = this.anchors.get(name)?.extent;
    if (!extent) this.fail(node, `anchor '${name}' value contains itself`);

    this.aliasedSize += extent.size;
    if (++this.aliases > MAX_ALIASES || this.aliasedSize > MAX_ALIASED_SIZE) {
      this.fail(node, "document contains excessive aliasing");
    }
    if (depth + extent.height > MAX_DEPTH) this.fail(node, "exceeded max depth");
    return extent;
  }

  private fail(node: Node, problem: string): never {
    const { line, col } = this.lines.linePos(node.range?.[0] ?? 0);
    throw new YamlError(`${problem} at line ${line}, column ${col}`);
  }
}
