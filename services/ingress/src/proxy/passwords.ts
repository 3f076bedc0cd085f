import { createHash, timingSafeEqual } from "node:crypto";
import { deleteOldest } from "@flotilla/base";
import { compare } from "bcryptjs";

/**
 * Number of verified passwords to cache, because a slow hash would otherwise be computed for each
 * request.
 */
const CACHE_SIZE = 1000;
/**
 * htpasswd accepts no longer ones. MD5-crypt hashes the whole password a few thousand times, for
 * clients that aren't authenticated yet.
 */
const MAX_PASSWORD_BYTES = 256;

/** Checks the passwords of basic authentication against the hashes of an htpasswd file. */
export class PasswordChecks {
  private readonly known = new Set<string>();

  /** @returns the user's name, or undefined if the name or password is wrong */
  async check(
    users: ReadonlyMap<string, string>,
    authorization: string | undefined,
  ): Promise<string | undefined> {
    const [, encoded] = /^Basic +(\S+)$/i.exec(authorization ?? "") ?? [];
    if (encoded === undefined) return undefined;
    const text = Buffer.from(encoded, "base64").toString("utf8");
    const colon = text.indexOf(":");
    const name = text.slice(0, Math.max(0, colon));
    const password = text.slice(colon + 1);
    const hash = users.get(name);
    if (colon < 0 || hash === undefined || Buffer.byteLength(password) > MAX_PASSWORD_BYTES) {
      return undefined;
    }
    const key = createHash("sha256").update(`${hash}\n${password}`).digest("base64");
    if (this.known.has(key)) return name;
    if (!(await matchesHash(password, hash))) return undefined;
    if (this.known.size >= CACHE_SIZE) deleteOldest(this.known);
    this.known.add(key);
    return name;
  }
}

const SUPPORTED = /^(\$apr1\$|\$1\$|\$2[aby]\$|\{SHA\}|\{PLAIN\})/;
export const isSupportedHash = (hash: string): boolean => SUPPORTED.test(hash);

async function matchesHash(password: string, hash: string): Promise<boolean> {
  if (/^\$2[aby]\$/.test(hash)) return compare(password, hash);
  const [, scheme, salt] = /^\$(apr1|1)\$([^$]*)\$/.exec(hash) ?? [];
  if (salt !== undefined) return equal(md5Crypt(password, salt, `$${scheme}$`), hash);
  if (hash.startsWith("{SHA}")) {
    return equal(`{SHA}${createHash("sha1").update(password).digest("base64")}`, hash);
  }
  return hash.startsWith("{PLAIN}") && equal(`{PLAIN}${password}`, hash);
}

function equal(a: string, b: string): boolean {
  const left = Buffer.from(a);
  const right = Buffer.from(b);
  return left.length === right.length && timingSafeEqual(left, right);
}

const ALPHABET = "./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
const ROUNDS = 1000;

/**
 * The hash that `htpasswd` and `openssl passwd -apr1` make by default: a thousand rounds of MD5
 * over password and salt.
 */
export function md5Crypt(password: string, fullSalt: string, magic: string): string {
  const salt = fullSalt.slice(0, 8);
  const secret = Buffer.from(password);
  const md5 = (...parts: (string | Uint8Array)[]) =>
    parts.reduce((hash, part) => hash.update(part), createHash("md5")).digest();

  const inner = md5(secret, salt, secret);
  const parts: (string | Uint8Array)[] = [secret, magic, salt];
  for (let left = secret.length; left > 0; left -= 16) {
    parts.push(inner.subarray(0, Math.min(16, left)));
  }
  for (let bits = secret.length; bits > 0; bits >>= 1) {
    parts.push(bits & 1 ? Buffer.of(0) : secret.subarray(0, 1));
  }

  let sum = md5(...parts);
  for (let round = 0; round < ROUNDS; round++) {
    const odd = round % 2 === 1;
    const middle = [round % 3 ? salt : "", round % 7 ? secret : ""];
    sum = md5(odd ? secret : sum, ...middle, odd ? sum : secret);
  }

  // The bytes are written in this order, three at a time as four characters.
  const groups = [0, 1, 2, 3, 4].map(
    (i) =>
      (sum.readUInt8(i) << 16) | (sum.readUInt8(i + 6) << 8) | sum.readUInt8(i === 4 ? 5 : i + 12),
  );
  const encode = (value: number, length: number) =>
    Array.from({ length }, (_, i) => ALPHABET[(value >> (6 * i)) & 63]).join("");
  const text = groups.map((group) => encode(group, 4)).join("");
  return `${magic}${salt}$${text}${encode(sum.readUInt8(11), 2)}`;
}
