/** A key, with the field names of mvccpb.KeyValue. */
export interface KeyLine {
  key: Buffer;
  value: Buffer;
  createRevision: number;
  modRevision: number;
  version: number;
  /** The lease's ID in decimal, or "0". */
  lease: string;
  /** The time that the lease has left. 0 without a lease. */
  ttlSeconds: number;
}

const NEWLINE = 0x0a;

/** Formats each key as one line of JSON. Keys and values are written in base64. */
export function formatKeyLines(keys: readonly KeyLine[]): Buffer {
  const formatLine = (each: KeyLine) =>
    JSON.stringify({
      ...each,
      key: each.key.toString("base64"),
      value: each.value.toString("base64"),
    });
  return Buffer.concat(keys.map((each) => Buffer.from(`${formatLine(each)}\n`)));
}

/**
 * Parses a file with one key on each line. No key may occur twice.
 * @throws Error that names the first invalid line
 */
export function parseKeyLines(data: Buffer): KeyLine[] {
  const keys: KeyLine[] = [];
  const seen = new Set<string>();
  for (let start = 0; start < data.length;) {
    const end = data.indexOf(NEWLINE, start);
    const parsed = end < 0 ? undefined : parseLine(data.toString("latin1", start, end));
    if (!parsed) throw new Error(`line ${keys.length + 1} is not a valid key`);
    const name = parsed.key.toString("latin1");
    if (seen.has(name)) throw new Error(`line ${keys.length + 1} repeats a key`);
    seen.add(name);
    keys.push(parsed);
    start = end + 1;
  }
  return keys;
}

function parseLine(text: string): KeyLine | undefined {
  try {
    const { key, value, createRevision, modRevision, version, lease, ttlSeconds } =
      JSON.parse(text) ?? {};

    const hasStrings =
      [key, value, lease].every((each) => typeof each === "string") &&
      key !== "" &&
      /^(0|-?[1-9]\d{0,18})$/.test(lease);
    const hasNumbers = [createRevision, modRevision, version, ttlSeconds + 1].every(
      (each) => Number.isSafeInteger(each) && each > 0,
    );
    if (!hasStrings || !hasNumbers || createRevision > modRevision) return undefined;

    return {
      key: Buffer.from(key, "base64"),
      value: Buffer.from(value, "base64"),
      createRevision,
      modRevision,
      version,
      lease,
      ttlSeconds,
    };
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    return undefined;
  }
}
