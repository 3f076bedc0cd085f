import { scrypt, timingSafeEqual } from "node:crypto";
import type { Random } from "@flotilla/base";
import { rpcError } from "../errors.ts";

const SALT_BYTES = 16;
const KEY_BYTES = 32;
const BLOCK_SIZE = 8;
/** For `--bcrypt-cost` c, scrypt's parameter N is 2^(c + 4). The default of 10 then takes about 50 ms, as it does with bcrypt. */
const COST_OFFSET = 4;
/** Limits the passwords that wait to be hashed, because hashing occupies a thread that disk writes need as well. */
const WAITING_MAX = 64;

/**
 * Hashes passwords with scrypt (RFC 7914) and writes the result as `scrypt$cost$salt$key`. It hashes one password at a time, so
 * that clients that guess passwords cannot delay writes to the log.
 */
export class Passwords {
  private readonly random: Random;
  private readonly cost: number;
  private last: Promise<unknown> = Promise.resolve();
  private waiting = 0;

  constructor(random: Random, cost: number) {
    this.random = random;
    this.cost = cost;
  }

  async hash(password: string): Promise<string> {
    const salt = Buffer.from(this.random.bytes(SALT_BYTES));
    const key = await this.derive(password, salt, this.cost);
    return ["scrypt", this.cost, salt.toString("base64"), key.toString("base64")].join("$");
  }

  async matches(password: string, hash: string): Promise<boolean> {
    const [scheme, cost, salt, key] = hash.split("$");
    if (scheme !== "scrypt" || !salt || !key) return false;
    return timingSafeEqual(await this.derive(password, Buffer.from(salt, "base64"), Number(cost)), Buffer.from(key, "base64"));
  }

  private derive(password: string, salt: Buffer, cost: number): Promise<Buffer> {
    if (this.waiting >= WAITING_MAX) return Promise.reject(rpcError("tooManyRequests"));
    this.waiting++;
    const N = 2 ** (cost + COST_OFFSET);
    const options = { N, r: BLOCK_SIZE, p: 1, maxmem: 256 * N * BLOCK_SIZE };
    const run = () =>
      new Promise<Buffer>((resolve, reject) => {
        scrypt(password, salt, KEY_BYTES, options, (error, key) => (error ? reject(error) : resolve(key)));
      });
    const result = this.last.then(run, run);
    // The caller gets the error. The next hash only waits for this one to end.
    this.last = result.catch(() => {}).finally(() => this.waiting--);
    return result;
  }
}
