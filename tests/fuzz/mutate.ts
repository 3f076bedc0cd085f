// Changes valid YAML and JSON files as people and templates get them wrong.
import { type Random, randomInt, randomItem } from "@flotilla/base";
import { parseAllDocuments, stringify } from "yaml";

/** Values that JSON can express. */
const VALUES: readonly unknown[] = [
  ...[null, null, null, true, false, 0, -1, 5, 1.5, 2 ** 31, 1e30],
  ...["", " ", "x", "5", "-", "/", "..", "(", "*", "a\nb", "\0", "\ud800", "%", "x".repeat(300)],
  ...["constructor", "__proto__", "toString", "99999999h", "-1s", "0s", "::", "http://["],
  ...[[], {}, [null], [[]], [{}], [5], ["x"], { x: null }, { x: 5 }, { x: {} }],
];

/** Values that only YAML can express, or that are too large to be built first. */
const SOURCES: readonly string[] = [
  "&cycle [*cycle]",
  "&cycle {x: *cycle}",
  "&cycle {<<: *cycle}",
  "{<<: 5}",
  "*unknown",
  "{{ .Values.name }}",
  "!!binary AAEC",
  "!!set {a, b}",
  "!!omap [a: 1]",
  "!!timestamp 2025-01-01",
  "!unknown x",
  ".nan",
  ".inf",
  "9223372036854775807",
  "[".repeat(150) + "]".repeat(150),
  "[".repeat(6000) + "]".repeat(6000),
  createBomb((alias) => `[${`${alias},`.repeat(9)}]`),
  createBomb((alias) => `{<<: [${`${alias},`.repeat(9)}]}`),
];

/** Returns a short text whose aliases expand to billions of values. */
function createBomb(repeat: (alias: string) => string): string {
  const levels = Array.from({ length: 12 }, (_, i) => `&a${i + 1} ${repeat(`*a${i} `)}`);
  return `[&a0 {x: 1}, ${levels.join(", ")}]`;
}

const PLACEHOLDER = "fuzz-placeholder";

/** A member of an object, or an item of a list. */
interface Slot {
  parent: Record<string, unknown>;
  key: string;
}

const parsed = new Map<string, unknown[]>();

/** Returns a copy of the documents of a valid text. */
function parseSeed(text: string): unknown[] {
  let documents = parsed.get(text);
  if (!documents) {
    documents = parseAllDocuments(text, { merge: true }).map((document) => document.toJS());
    parsed.set(text, documents);
  }
  return JSON.parse(JSON.stringify(documents));
}

function listSlots(value: unknown): Slot[] {
  if (typeof value !== "object" || value === null) return [];
  const parent = value as Record<string, unknown>;
  return Object.keys(parent).flatMap((key) => [{ parent, key }, ...listSlots(parent[key])]);
}

/** Whether a string is itself a document, such as a patch or a line of a journal. */
const isEmbedded = (value: unknown): value is string =>
  typeof value === "string" && /^(\{"|- op:)|^(kind|apiVersion): /m.test(value);

function changeSlot({ parent, key }: Slot, others: readonly Slot[], random: Random): void {
  const value = parent[key];
  if (isEmbedded(value) && randomInt(random, 4) > 0) {
    parent[key] = mutateDocuments(value, random);
    return;
  }

  const other = randomItem(random, others);
  const copyOther = () => structuredClone(other.parent[other.key]);
  const chooseValue = (values = VALUES) => structuredClone(randomItem(random, values));
  const sameType = [null, ...VALUES.filter((each) => typeof each === typeof value)];
  const add = (name: string, added: unknown) => {
    if (Array.isArray(parent)) {
      parent.push(added);
    } else {
      parent[name] = added;
    }
  };
  const changes = [
    ...Array.from({ length: 6 }, () => () => (parent[key] = chooseValue())),
    // These get past the checks of types, to the code behind them.
    ...Array.from({ length: 4 }, () => () => (parent[key] = chooseValue(sameType))),
    () => (parent[key] = null),
    () => (parent[key] = PLACEHOLDER),
    () => (parent[key] = [value]),
    // It can't be converted to a string.
    () => (parent[key] = { toString: 5 }),
    () => (parent[key] = copyOther()),
    () => add(other.key, copyOther()),
    () => add(randomItem(random, ["constructor", "toString", "x"]), chooseValue()),
    () => delete parent[key],
    () => delete parent[key],
  ];
  randomItem(random, changes)();
}

/**
 * Changes one to three values in a valid text.
 * @param options.isJson whether the text is one object or list in JSON, and must remain that
 */
export function mutateDocuments(text: string, random: Random, { isJson = false } = {}): string {
  const documents = parseSeed(text);
  const slots = isJson ? listSlots(documents[0]) : listSlots(documents);
  for (let left = randomItem(random, [1, 1, 1, 2, 3]); left > 0; left--) {
    changeSlot(randomItem(random, slots), slots, random);
  }

  // JSON is several times faster to write.
  const isBlockStyle = !isJson && randomInt(random, 4) === 0;
  return documents
    .map((document) => (isBlockStyle ? stringify(document) : JSON.stringify(document)))
    .join("\n---\n")
    .replaceAll(new RegExp(`"?${PLACEHOLDER}"?`, "g"), () =>
      isJson ? "null" : randomItem(random, SOURCES),
    );
}

/** Cuts data off, or overwrites a few of its bytes. */
export function mutateBytes(data: Buffer, random: Random): Buffer {
  if (randomInt(random, 3) === 0) return data.subarray(0, randomInt(random, data.length));

  const copy = Buffer.from(data);
  for (let left = 1 + randomInt(random, 4); left > 0; left--) {
    const punctuation = randomItem(random, [...Buffer.from("\t\n :-&*!|>{}[]\"'#%?07")]);
    copy[randomInt(random, copy.length)] =
      randomInt(random, 3) === 0 ? randomInt(random, 256) : punctuation;
  }
  return copy;
}

/** Usually changes the structure of a text, and sometimes its bytes. */
export const mutateText = (text: string, random: Random): string | Buffer =>
  randomInt(random, 10) === 0
    ? mutateBytes(Buffer.from(text), random)
    : mutateDocuments(text, random);
