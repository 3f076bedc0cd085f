/**
 * Kubernetes' functions for semantic versions such as "1.2.3-rc.1+build", which are ordered
 * according to semver.org (2.0.0, section 11).
 */
import { split, zip } from "@flotilla/base";
import { EvaluationError } from "../errors.ts";
import { fn, type Library, method } from "../functions.ts";
import { Opaque } from "../values.ts";

const NAME = "kubernetes.Semver";
const PARTS = ["Major", "Minor", "Patch"] as const;
const MAX_UINT64 = 2n ** 64n - 1n;

interface Version {
  /** The major, minor and patch number. */
  numbers: bigint[];
  /** The identifiers of a pre-release, such as rc and 1. Numeric ones are compared as numbers. */
  pre: (string | bigint)[];
}

class SemverValue extends Opaque {
  override readonly typeName = NAME;
  readonly version: Version;
  constructor(version: Version) {
    super();
    this.version = version;
  }
  override equals(other: Opaque): boolean {
    return other instanceof SemverValue && compareVersions(other.version, this.version) === 0;
  }
}

const invalid = (message: string): EvaluationError => new EvaluationError(message);
const quoted = (text: string): string => JSON.stringify(text);

function parseNumber(text: string, part: string): bigint {
  if (!/^\d+$/.test(text)) {
    throw invalid(`Invalid character(s) found in ${part.toLowerCase()} number ${quoted(text)}`);
  }
  if (/^0\d/.test(text)) {
    throw invalid(`${part} number must not contain leading zeroes ${quoted(text)}`);
  }
  const value = BigInt(text);
  if (value > MAX_UINT64) {
    throw invalid(`strconv.ParseUint: parsing ${quoted(text)}: value out of range`);
  }
  return value;
}

function identifier(text: string): string | bigint {
  if (text === "") throw invalid("Prerelease is empty");
  if (!/^[0-9A-Za-z-]+$/.test(text)) {
    throw invalid(`Invalid character(s) found in prerelease ${quoted(text)}`);
  }
  if (!/^\d+$/.test(text)) return text;
  if (/^0\d/.test(text)) {
    throw invalid(`Numeric PreRelease version must not contain leading zeroes ${quoted(text)}`);
  }
  return BigInt(text);
}

/** @throws EvaluationError */
function parse(text: string): Version {
  if (text === "") throw invalid("Version string empty");
  const [major, minor, ...rest] = split(text, ".");
  if (minor === undefined || rest.length === 0) {
    throw invalid("No Major.Minor.Patch elements found");
  }
  const [, patch = "", pre, build] = /^([^+-]*)(?:-([^+]*))?(?:\+(.*))?$/s.exec(rest.join("."))!;
  const numbers = zip([major, minor, patch], PARTS).map(([part, name]) => parseNumber(part, name));
  for (const part of build?.split(".") ?? []) {
    if (part === "") throw invalid("Build meta data is empty");
    if (!/^[0-9A-Za-z-]+$/.test(part)) {
      throw invalid(`Invalid character(s) found in build meta data ${quoted(part)}`);
    }
  }
  return { numbers, pre: pre?.split(".").map(identifier) ?? [] };
}

/** Removes a leading v and leading zeros, and adds a missing minor or patch number. */
function normalizeVersion(text: string): string {
  const [major, minor, ...rest] = split(text.replace(/^v/, ""), ".");
  const parts = [
    major,
    ...(minor === undefined ? [] : [minor]),
    ...(rest.length === 0 ? [] : [rest.join(".")]),
  ];
  if (parts.length < 3 && /[+-]/.test(minor ?? major)) {
    throw invalid("short version cannot contain PreRelease/Build meta data");
  }
  while (parts.length < 3) parts.push("0");
  return parts.map((part) => part.replace(/^0+(?=\d)/, "")).join(".");
}

/** Returns -1, 0 or 1. A pre-release is lower than its release, and build metadata is ignored. */
function compareVersions(a: Version, b: Version): number {
  for (const [left, right] of zip(a.numbers, b.numbers)) {
    const order = sign(left, right);
    if (order !== 0) return order;
  }
  if (a.pre.length === 0 || b.pre.length === 0) return Math.sign(b.pre.length - a.pre.length);
  for (const [left, right] of zip(a.pre, b.pre)) {
    const order = compareIdentifiers(left, right);
    if (order !== 0) return order;
  }
  return Math.sign(a.pre.length - b.pre.length);
}

/**
 * Compares two identifiers of pre-releases. Numbers are compared by value and are lower than
 * strings. Strings are compared by characters.
 */
function compareIdentifiers(a: string | bigint, b: string | bigint): number {
  if (typeof a !== typeof b) return typeof a === "bigint" ? -1 : 1;
  return sign(a, b);
}

const sign = (a: string | bigint, b: string | bigint): number => (a < b ? -1 : a > b ? 1 : 0);

/**
 * Returns the value of `semver(text, normalize)`.
 * @throws EvaluationError
 */
export const semver = (text: string, normalize = false): SemverValue =>
  new SemverValue(parse(normalize ? normalizeVersion(text) : text));

function isSemver(text: string, normalize = false): boolean {
  try {
    semver(text, normalize);
    return true;
  } catch (error) {
    if (!(error instanceof EvaluationError)) throw error;
    return false;
  }
}

const order = (a: SemverValue, b: SemverValue): number => compareVersions(a.version, b.version);

export const SEMVERS: Library = [
  fn("semver", `string -> ${NAME}`, ([text]) => semver(text)),
  fn("semver", `string, bool -> ${NAME}`, ([text, normalize]) => semver(text, normalize)),
  fn("isSemver", "string -> bool", ([text]) => isSemver(text)),
  fn("isSemver", "string, bool -> bool", ([text, normalize]) => isSemver(text, normalize)),
  ...PARTS.map((part, index) =>
    method(part.toLowerCase(), `${NAME} -> int`, ([{ version }]) =>
      BigInt.asIntN(64, version.numbers[index]!),
    ),
  ),
  method("compareTo", `${NAME}, ${NAME} -> int`, ([a, b]) => BigInt(order(a, b))),
  method("isLessThan", `${NAME}, ${NAME} -> bool`, ([a, b]) => order(a, b) < 0),
  method("isGreaterThan", `${NAME}, ${NAME} -> bool`, ([a, b]) => order(a, b) > 0),
];
