// Archives in the format of tar (POSIX ustar, with the long names of GNU and POSIX).

export interface TarEntry {
  readonly name: string;
  readonly kind: "file" | "folder" | "link";
  /** The rights, such as 0o644. */
  readonly mode: number;
  readonly content: Uint8Array;
  /** Where a link leads. */
  readonly target: string;
}

const BLOCK_BYTES = 512;
const NAME_BYTES = 100;
/** The type of an entry whose content is the name of the next one. */
const LONG_NAME = "L";
const LONG_TARGET = "K";
const ATTRIBUTES = "x";
const TYPES = { file: "0", folder: "5", link: "2" } as const;
/** Where each field of a header begins, and how long it is. */
const FIELDS = {
  name: [0, NAME_BYTES],
  mode: [100, 8],
  size: [124, 12],
  sum: [148, 8],
  type: [156, 1],
  target: [157, NAME_BYTES],
  magic: [257, 8],
  prefix: [345, 155],
} as const;
type Field = keyof typeof FIELDS;

const encoder = new TextEncoder();
const decoder = new TextDecoder();
const octal = (value: number, field: Field): string => value.toString(8).padStart(FIELDS[field][1] - 1, "0");
const padded = (bytes: number): number => Math.ceil(bytes / BLOCK_BYTES) * BLOCK_BYTES;

/** Returns an archive with these entries, in pieces. */
export function* packTar(entries: Iterable<TarEntry>): Generator<Uint8Array> {
  for (const { name, kind, mode, content, target } of entries) {
    const path = kind === "folder" ? `${name}/` : name;
    const long = encoder.encode(`${path}\0`);
    if (long.length > NAME_BYTES) yield* entry("././@LongLink", LONG_NAME, 0, long, "");
    yield* entry(path, TYPES[kind], mode, content, target);
  }
  yield new Uint8Array(2 * BLOCK_BYTES);
}

function* entry(name: string, type: string, mode: number, content: Uint8Array, target: string): Generator<Uint8Array> {
  const header = new Uint8Array(BLOCK_BYTES);
  const write = (field: Field, text: string) => header.set(encoder.encode(text).subarray(0, FIELDS[field][1]), FIELDS[field][0]);
  write("name", name);
  write("mode", octal(mode, "mode"));
  write("size", octal(content.length, "size"));
  write("type", type);
  write("target", target);
  write("magic", "ustar\x0000");
  write("sum", " ".repeat(FIELDS.sum[1]));
  const sum = header.reduce((all, byte) => all + byte, 0);
  write("sum", `${octal(sum, "sum").slice(1)}\0 `);
  const whole = new Uint8Array(BLOCK_BYTES + padded(content.length));
  whole.set(header);
  whole.set(content, BLOCK_BYTES);
  yield whole;
}

export function joined(pieces: readonly Uint8Array[]): Uint8Array {
  const all = new Uint8Array(pieces.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const piece of pieces) {
    all.set(piece, at);
    at += piece.length;
  }
  return all;
}

/** Reads an archive. @throws Error if a part of it is missing */
export function* readTar(archive: Uint8Array): Generator<TarEntry> {
  let longName = "";
  let longTarget = "";
  for (let at = 0; at < archive.length; ) {
    const header = archive.subarray(at, at + BLOCK_BYTES);
    if (header.every((byte) => byte === 0)) return;
    const read = (field: Field) => textUntilZero(header.subarray(FIELDS[field][0], FIELDS[field][0] + FIELDS[field][1]));
    const size = Number.parseInt(read("size").trim() || "0", 8);
    at += BLOCK_BYTES + padded(size);
    if (header.length < BLOCK_BYTES || Number.isNaN(size) || at > archive.length) throw new Error("unexpected EOF");
    const content = archive.subarray(at - padded(size), at - padded(size) + size);
    const type = read("type");
    if (type === LONG_NAME) longName = textUntilZero(content);
    else if (type === LONG_TARGET) longTarget = textUntilZero(content);
    else if (type === ATTRIBUTES) [longName, longTarget] = [attribute(content, "path"), attribute(content, "linkpath")];
    else {
      const prefix = read("magic") === "ustar" ? read("prefix") : "";
      const name = longName || (prefix ? `${prefix}/` : "") + read("name");
      const kind = type === TYPES.folder ? "folder" : type === TYPES.link ? "link" : "file";
      yield { name, kind, mode: Number.parseInt(read("mode").trim() || "0", 8), content, target: longTarget || read("target") };
      longName = longTarget = "";
    }
  }
}

function textUntilZero(bytes: Uint8Array): string {
  const end = bytes.indexOf(0);
  return decoder.decode(end < 0 ? bytes : bytes.subarray(0, end));
}

/** Returns a value of a POSIX header, whose lines are like "30 path=a/long/name". */
const attribute = (content: Uint8Array, name: string): string =>
  new RegExp(`^\\d+ ${name}=(.*)$`, "m").exec(decoder.decode(content))?.[1] ?? "";
