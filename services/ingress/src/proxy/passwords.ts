import { createHash, timingSafeEqual } from "node:crypto";
import { deleteOldest } from "@flotilla/base";
import apacheMd5 from "apache-md5";
import { compare } from "bcryptjs";

// The package's types declare a default export, but the module itself is the function.
const md5Crypt = apacheMd5 as unknown as typeof apacheMd5.default;

/**
 * Number of verified passwords to cache, because a slow hash would otherwise be computed for each
 * request.
 */
const CACHE_SIZE = 1000;
/**
 * The maximum length of a password. htpasswd accepts no longer ones. MD5-crypt hashes the whole
 * password a few thousand times, for clients that aren't authenticated yet.
 */
const MAX_PASSWORD_BYTES = 256;

/** Checks the passwords of basic authentication against the hashes of an htpasswd file. */
export class PasswordChecks {
  private readonly known = new Set<string>();

  /**
   * Checks the credentials of basic authentication.
   * @returns the user's name, or undefined if the name or password is wrong
   */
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
  if (/^\$(apr1|1)\$[^$]{0,8}\$/.test(hash)) {
    // The library hashes one byte per character, so it gets the password's UTF-8 bytes.
    return equal(md5Crypt(Buffer.from(password).toString("latin1"), hash), hash);
  }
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
