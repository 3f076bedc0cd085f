import { timingSafeEqual } from "node:crypto";
import { Mutex, type Random } from "@flotilla/base";
import { rpcError } from "../errors.ts";

export interface Bcrypt {
  /**
   * Returns the whole hash. Only one call may be in progress at a time.
   * @param setting the first 29 characters of a hash: version, cost and salt
   */
  hash(password: string, setting: string): Promise<string>;
}

export const MIN_BCRYPT_COST = 4;
/**
 * Each step doubles the work, and this cost takes several seconds. etcd allows 31, which takes
 * days.
 */
export const MAX_BCRYPT_COST = 16;
const SALT_BYTES = 16;
const SETTING_LENGTH = 29;
/**
 * bcrypt ignores everything after 72 bytes. One more UTF-16 code unit keeps a surrogate pair at
 * that position whole.
 */
const MAX_PASSWORD_LENGTH = 73;
/** Limits the passwords that wait to be hashed, because unauthenticated clients can send them. */
const MAX_WAITING = 64;
const HASH = /^\$2[aby]\$(\d\d)\$[./A-Za-z0-9]{53}$/;

/**
 * Hashes passwords with bcrypt, as etcd does, so that snapshots carry passwords in both directions.
 * Only the member that receives a request hashes its password: the Raft log contains the hash,
 * which keeps the state machine deterministic.
 */
export class Passwords {
  private readonly bcrypt: Bcrypt;
  private readonly random: Random;
  private readonly cost: number;
  private readonly mutex = new Mutex();

  constructor(bcrypt: Bcrypt, random: Random, cost: number) {
    this.bcrypt = bcrypt;
    this.random = random;
    this.cost = cost;
  }

  /**
   * Hashes a password with bcrypt.
   * @throws RpcError if too many passwords are waiting
   */
  hash(password: string): Promise<string> {
    // bcrypt's base64 alphabet has "." instead of "+".
    const salt = Buffer.from(this.random.bytes(SALT_BYTES)).toString("base64").replaceAll("+", ".");
    return this.enqueue(
      password,
      `$2a$${String(this.cost).padStart(2, "0")}$${salt}`.slice(0, SETTING_LENGTH),
    );
  }

  /**
   * Returns whether a password matches a hash. A hash that is malformed or too costly, which a
   * restored snapshot may contain, matches no password.
   * @throws RpcError if too many passwords are waiting
   */
  async matches(password: string, hash: string): Promise<boolean> {
    const cost = Number(HASH.exec(hash)?.[1] ?? 0);
    if (cost < MIN_BCRYPT_COST || cost > MAX_BCRYPT_COST) return false;
    return timingSafeEqual(
      Buffer.from(await this.enqueue(password, hash.slice(0, SETTING_LENGTH))),
      Buffer.from(hash),
    );
  }

  private enqueue(password: string, setting: string): Promise<string> {
    if (this.mutex.pending >= MAX_WAITING) return Promise.reject(rpcError("tooManyRequests"));
    return this.mutex.runExclusive(() =>
      this.bcrypt.hash(password.slice(0, MAX_PASSWORD_LENGTH), setting),
    );
  }
}
