/**
 * The formats that schemas of custom resources can name (kube-openapi's strfmt). Unknown formats
 * are ignored.
 */
import type { Int64 } from "../types.ts";
import { isRequestUri } from "../validation/uri.ts";
import { isCidr, isEmail, isHostname, isIpv4, isIpv6, isMac } from "./formats/addresses.ts";
import { isCreditCard, isIsbn } from "./formats/numbers.ts";
import { isDate, isDateTime, isDuration } from "./formats/times.ts";

const UUID = (version: string, variant = "[0-9a-f]"): RegExp =>
  new RegExp(
    `^[0-9a-f]{8}-?[0-9a-f]{4}-?${version}[0-9a-f]{3}-?${variant}[0-9a-f]{3}-?[0-9a-f]{12}$`,
    "i",
  );
const BASE64 = /^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=|[A-Za-z0-9+/]{4})$/;

const SHORT_NAME = "[a-z0-9](?:[-a-z0-9]*[a-z0-9])?";
const K8S_SHORT_NAME = new RegExp(`^(?=.{1,63}$)${SHORT_NAME}$`);
const K8S_LONG_NAME = new RegExp(`^(?=.{1,253}$)${SHORT_NAME}(?:\\.${SHORT_NAME})*$`);

/**
 * Checks for the formats of strings. The names here have no dashes, since "date-time" and
 * "datetime" are the same format.
 */
const STRING_FORMATS: Record<string, (text: string) => boolean> = {
  bsonobjectid: (text) => /^[0-9a-fA-F]{24}$/.test(text),
  uri: isRequestUri,
  email: isEmail,
  hostname: isHostname,
  ipv4: isIpv4,
  ipv6: isIpv6,
  cidr: isCidr,
  mac: isMac,
  uuid: (text) => UUID("[0-9a-f]").test(text),
  uuid3: (text) => UUID("3").test(text),
  uuid4: (text) => UUID("4", "[89ab]").test(text),
  uuid5: (text) => UUID("5", "[89ab]").test(text),
  byte: (text) => BASE64.test(text),
  creditcard: isCreditCard,
  ssn: (text) => /^\d{3}[- ]\d{2}[- ]\d{4}$/.test(text),
  hexcolor: (text) => /^#?(?:[0-9a-fA-F]{3}|[0-9a-fA-F]{6})$/.test(text),
  rgbcolor: (text) =>
    /^rgb\(\s*(?:0|[1-9]\d?|1\d\d?|2[0-4]\d|25[0-5])\s*(?:,\s*(?:0|[1-9]\d?|1\d\d?|2[0-4]\d|25[0-5])\s*){2}\)$/.test(
      text,
    ),
  date: isDate,
  datetime: isDateTime,
  duration: isDuration,
  isbn: (text) => isIsbn(text, 10) || isIsbn(text, 13),
  isbn10: (text) => isIsbn(text, 10),
  isbn13: (text) => isIsbn(text, 13),
  k8sshortname: (text) => K8S_SHORT_NAME.test(text),
  k8slongname: (text) => K8S_LONG_NAME.test(text),
  password: () => true,
};

const textFormat = (format: string) => {
  const name = format.replaceAll("-", "");
  return Object.hasOwn(STRING_FORMATS, name) ? STRING_FORMATS[name] : undefined;
};

export const hasFormat = (format: string, text: string): boolean =>
  textFormat(format)?.(text) ?? true;

/**
 * The smallest and largest number of each format. Integers without a format have 64 bits. The
 * number just below 2^63 is 2^63 - 1024.
 */
const RANGES: Record<string, Record<string, readonly [least: number, maximum: number]>> = {
  integer: { int32: [-(2 ** 31), 2 ** 31 - 1], int64: [-(2 ** 63), 2 ** 63 - 1024] },
  number: {
    float: [-3.4028235677973366e38, 3.4028235677973366e38],
    double: [-Number.MAX_VALUE, Number.MAX_VALUE],
  },
};

/**
 * Returns the format, such as "int32", or undefined if there is no such format for numbers of this
 * type.
 */
export const numberFormat = (type: string, format: unknown): string | undefined =>
  typeof format === "string" && Object.hasOwn(RANGES[type] ?? {}, format) ? format : undefined;

export function isInRange(type: string, format: string | undefined, value: Int64): boolean {
  if (typeof value === "bigint") return format !== "int32";
  if (type === "integer" && !Number.isInteger(value)) return false;
  const [min, max] = RANGES[type]?.[format ?? (type === "integer" ? "int64" : "double")] ?? [
    value,
    value,
  ];
  return min <= value && value <= max;
}

/**
 * Returns whether a format is checked. The authors of schemas are warned about formats that aren't.
 */
export const isKnownFormat = (type: string, format: string): boolean =>
  type === "" || type === "string"
    ? textFormat(format) !== undefined
    : numberFormat(type, format) !== undefined;
