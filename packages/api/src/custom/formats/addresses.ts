import { parseCidr, parseIp } from "@flotilla/base";
import { withoutZeros } from "../../validation/ip.ts";

/**
 * Returns whether a text is an IPv4 address. Addresses with leading zeros are accepted, as in all
 * of Kubernetes before 1.36. `::ffff:10.0.0.1` counts as IPv4, too.
 */
export const isIpv4 = (text: string): boolean =>
  text.includes(".") && parseIp(withoutZeros(text)) !== undefined;
export const isIpv6 = (text: string): boolean => parseIp(text)?.bits === 128;
export const isCidr = (text: string): boolean => {
  const [ip = "", ...rest] = text.split("/");
  return (
    parseCidr(
      [withoutZeros(ip), ...rest.map((prefix) => prefix.replace(/^0+(?=\d)/, ""))].join("/"),
    ) !== undefined
  );
};

const MAC =
  /^(?:[\da-f]{2}([:-])(?:[\da-f]{2}\1)*[\da-f]{2}|[\da-f]{4}(?:\.[\da-f]{4})+|[\da-f]+)$/i;
/** The digits of MAC-48, EUI-64 and InfiniBand addresses. */
const MAC_DIGITS = [12, 16, 40];
/**
 * Returns whether a text is a MAC address. Digits can be written in pairs, in groups of four, or
 * without separators.
 */
export const isMac = (text: string): boolean =>
  MAC.test(text) && MAC_DIGITS.includes(text.replace(/[:.-]/g, "").length);

const HOSTNAME = hostnamePattern("a-zA-Z0-9\\p{S}\\p{L}");

/**
 * Returns the pattern for hostnames that consist of these characters. A single word may only have a
 * dash as its second character. This is odd, but the same as in Kubernetes.
 */
function hostnamePattern(char: string): RegExp {
  const word = `[${char}](?:-?[${char}]{0,62})?`;
  return new RegExp(
    `^(?:${word}|(?:[${char}](?:[-${char}]{0,61}[${char}])?\\.)+[a-zA-Z\\p{L}]{2,63})$`,
    "u",
  );
}

const countBytes = (text: string): number => new TextEncoder().encode(text).length;
export const isHostname = (text: string): boolean =>
  HOSTNAME.test(text) &&
  countBytes(text) <= 255 &&
  text.split(".").every((part) => countBytes(part) <= 63);

const ATOM = "[\\w!#$%&'*+\\-/=?^`{|}~\\u0080-\\uffff]+";
const DOTTED = `${ATOM}(?:\\.${ATOM})*`;
const QUOTED = '"(?:[^"\\\\\\x00-\\x08\\x0a-\\x1f\\x7f]|\\\\[^\\x00-\\x08\\x0a-\\x1f\\x7f])*"';
const ADDRESS = `[ \\t]*(?:${DOTTED}|(?!"")${QUOTED})@[ \\t]*(?:${DOTTED}|\\[([^\\]]+)\\])`;
const NAME = `(?:${ATOM.slice(0, -2)}. \\t]|${QUOTED})*`;
const COMMENTS = "(?:[ \\t]*\\([^()\\\\]*\\))*[ \\t]*";
const EMAIL = new RegExp(
  `^(?:${ADDRESS}|${NAME}<${ADDRESS}>|(?![ \\t]*:)${NAME}:${ADDRESS}[ \\t]*;)${COMMENTS}$`,
);
/**
 * Returns whether the text is an RFC 5322 address, also with a name or as a group of one:
 * `Ada <ada@example.com>`, `all: ada@example.com;`.
 */
export function isEmail(text: string): boolean {
  const match = EMAIL.exec(text);
  const ip = match?.slice(1).find(Boolean); // of an address such as ada@[10.0.0.1]
  return match !== null && (ip === undefined || parseIp(ip) !== undefined);
}
