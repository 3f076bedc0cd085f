import type { ConnectionLimit } from "../routing/route.ts";
import { isWithin } from "./networks.ts";

/**
 * Limits concurrent requests per client, like nginx's `limit_conn`. Idle connections don't count,
 * and each HTTP/2 stream counts separately.
 */
export class ConnectionLimits {
  private readonly open = new Map<string, number>();

  /**
   * Tries to admit a request, which then counts until `done` aborts.
   * @param owner the object that defines the limit
   */
  acquire(
    { max, exempt }: ConnectionLimit,
    owner: string,
    client: string,
    done: AbortSignal,
  ): boolean {
    if (done.aborted || (exempt && isWithin(exempt, client))) return true;
    const key = `${owner} ${client}`;
    const open = this.open.get(key) ?? 0;
    if (open >= max) return false;
    this.open.set(key, open + 1);
    done.addEventListener("abort", () => this.release(key), { once: true });
    return true;
  }

  private release(key: string): void {
    const left = (this.open.get(key) ?? 1) - 1;
    if (left > 0) {
      this.open.set(key, left);
    } else {
      this.open.delete(key);
    }
  }
}
