import { addressAt, formatIp, type IpFamily, mustParseCidr, parseIp } from "@flotilla/base";
import { replaceFile } from "@flotilla/process";
import { readOptionalJson } from "@flotilla/process/optional-json.ts";

export const MAX_NAMES = 1024;

/**
 * The ranges of the placeholder addresses that blocked names resolve to. No server has such an
 * address, since they are reserved for benchmarks (RFC 2544 and RFC 5180). 240.0.0.0/4 and 100::/16
 * would not leave a node, because kube-proxy uses them for its clients.
 */
export const PLACEHOLDERS = { IPv4: "198.18.248.0/21", IPv6: "2001:2::/64" };

/**
 * Remembers for which name each address was handed out, since a packet only has the address. Owns
 * one file, so that a restarted flotillad doesn't give an address to a second name.
 */
export class AddressNames {
  private readonly file: string;
  private readonly names: Map<string, string>;

  constructor(file: string) {
    this.file = file;
    this.names = new Map(Object.entries(readOptionalJson<Record<string, string>>(file) ?? {}));
  }

  find(address: string): string | undefined {
    return this.names.get(normalize(address));
  }

  /** Records an address of a name, unless it has a name already or there is no room. */
  add(address: string, name: string): void {
    if (this.find(address) !== undefined || this.names.size >= MAX_NAMES) return;
    this.names.set(normalize(address), name);
    replaceFile(this.file, JSON.stringify(Object.fromEntries(this.names)));
  }

  /**
   * Returns the address that stands for a blocked name. When there is no more room, all new names
   * share one address, which has no name.
   */
  getPlaceholder(name: string, family: IpFamily): string {
    const range = mustParseCidr(PLACEHOLDERS[family]);
    for (let index = 1; ; index++) {
      const address = addressAt(range, index);
      const owner = this.names.get(address);
      if (owner !== undefined && owner !== name) continue;

      this.add(address, name);
      return address;
    }
  }
}

/** Returns the canonical form of an address, since an IPv6 address has several spellings. */
function normalize(address: string): string {
  const parsed = parseIp(address);
  return parsed ? formatIp(parsed) : address;
}
