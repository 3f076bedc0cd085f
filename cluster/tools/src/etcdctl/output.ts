import type { KeyValue } from "@flotilla/rpc/etcd/kv";

export type Format = "simple" | "json" | "table";
export const FORMATS: readonly Format[] = ["simple", "json", "table"];

/** An error with the exit code that etcdctl has for it. */
export class CtlError extends Error {
  override name = "CtlError";
  readonly exit: number;

  constructor(message: string, exit = 1, options?: ErrorOptions) {
    super(message, options);
    this.exit = exit;
  }
}

/** The exit code for invalid arguments. */
export const BAD_ARGS = 128;

/** Formats an ID. IDs are uint64 values: decimal strings in the API, hexadecimal in the output. */
export const hex = (id: string): string => BigInt.asUintN(64, BigInt(id)).toString(16);
/** Formats a lease ID as 16 hexadecimal digits. */
export const leaseHex = (id: string): string => hex(id).padStart(16, "0");

/**
 * Parses a hexadecimal ID into the API's decimal form.
 * @throws CtlError
 */
export function idFromHex(text: string, problem: (why: string) => string): string {
  if (!/^[0-9a-f]{1,16}$/i.test(text)) {
    throw new CtlError(problem(`strconv.ParseUint: parsing "${text}": invalid syntax`), BAD_ARGS);
  }
  return BigInt(`0x${text}`).toString();
}

/** Prints keys and values, each on a line. */
export const pairs = (kvs: readonly KeyValue[], valueOnly = false): Buffer => {
  const newline = Buffer.from("\n");
  return Buffer.concat(
    kvs.flatMap(({ key, value }) => [...(valueOnly ? [] : [key, newline]), value, newline]),
  );
};

/** Fields whose names in JSON are not in snake case. */
const VERBATIM = new Set([
  "ID",
  "TTL",
  "memberID",
  "peerURLs",
  "clientURLs",
  "isLearner",
  "dbSize",
  "dbSizeInUse",
]);
/** String fields that hold 64-bit integers. */
const NUMBERS = new Set(["ID", "clusterId", "memberId", "memberID", "leader", "lease"]);
const snakeCase = (name: string) => name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);

/** Encodes a response as Go's encoding/json encodes etcd's types, omitting zero values. */
export function json(value: unknown, field = ""): string {
  if (Buffer.isBuffer(value)) return JSON.stringify(value.toString("base64"));
  if (Array.isArray(value)) return `[${value.map((item) => json(item, field)).join(",")}]`;
  if (typeof value === "string" && NUMBERS.has(field)) return value;
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  if ("$case" in value && "value" in value) {
    return `{${JSON.stringify(snakeCase(String(value.$case)))}:${json(value.value)}}`;
  }
  const fields = Object.entries(value)
    .filter(([, item]) => !isZero(item))
    .map(([name, item]) => {
      const shown =
        name === "response"
          ? "Response"
          : VERBATIM.has(name) || /^raft\w*Index$/.test(name)
            ? name
            : snakeCase(name);
      return `${JSON.stringify(shown)}:${json(item, name)}`;
    });
  return `{${fields.join(",")}}`;
}

const isZero = (item: unknown): boolean =>
  item === undefined ||
  item === 0 ||
  item === "0" ||
  item === "" ||
  item === false ||
  ((Array.isArray(item) || Buffer.isBuffer(item)) && item.length === 0);
