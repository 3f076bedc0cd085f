import { apiError } from "@flotilla/api";
import type { Rule } from "./config.ts";
import { IDENTITY, type Provider, SEALED } from "./provider.ts";

/**
 * A resource and its API group. For example, "deployments" in etcd keys are the deployments of the
 * group apps.
 */
export interface GroupResource {
  group: string;
  resource: string;
}

export interface Opened {
  value: Buffer;
  /**
   * Whether another provider than the current one encrypted the value.
   * The next update then writes it again, even if nothing else changes.
   */
  stale: boolean;
}

/**
 * Encrypts values before they are written to etcd, and decrypts those that are read. The first
 * provider of a resource encrypts. Each provider decrypts the values that have its prefix.
 */
export class Transformer {
  private rules: readonly Rule[];
  private readonly known = new Map<string, readonly Provider[]>();
  private readonly getGroupResource: (storageResource: string) => GroupResource;

  /**
   * Creates a transformer that starts with these encryption rules.
   * @param getGroupResource maps the resource segment of an etcd key to its group and resource
   */
  constructor(
    rules: readonly Rule[],
    getGroupResource: (storageResource: string) => GroupResource,
  ) {
    this.rules = rules;
    this.getGroupResource = getGroupResource;
  }

  /** Uses new keys from now on. */
  replace(rules: readonly Rule[]): void {
    this.rules = rules;
    this.known.clear();
  }

  seal(storageResource: string, key: string, value: Buffer): Buffer {
    const [provider] = this.listProviders(storageResource) as [Provider];
    if (provider === IDENTITY) return value;
    return Buffer.concat([Buffer.from(provider.prefix), provider.seal(value, Buffer.from(key))]);
  }

  /**
   * Decrypts a stored value.
   * @throws ApiError InternalError if no provider can decrypt the value
   */
  open(storageResource: string, key: string, value: Buffer): Opened {
    const providers = this.listProviders(storageResource);
    for (const [index, provider] of providers.entries()) {
      if (
        provider === IDENTITY &&
        providers.length > 1 &&
        value.subarray(0, SEALED.length).equals(SEALED)
      ) {
        continue;
      }

      // The prefix is compared as bytes, since a key's name may contain characters of more than one
      // byte.
      const prefix = Buffer.from(provider.prefix);
      if (!value.subarray(0, prefix.length).equals(prefix)) continue;
      try {
        return {
          value: provider.open(value.subarray(prefix.length), Buffer.from(key)),
          stale: index > 0,
        };
      } catch (error) {
        // While a key is being replaced, the old and the new one may have
        // the same name. So the next provider with this prefix is tried.
        if (!providers.slice(index + 1).some(({ prefix }) => prefix === provider.prefix)) {
          throw unreadable(error as Error);
        }
      }
    }

    throw unreadable(new Error("no matching prefix found"));
  }

  private listProviders(storageResource: string): readonly Provider[] {
    let found = this.known.get(storageResource);
    if (!found) {
      const groupResource = this.getGroupResource(storageResource);
      found = this.rules.find(({ resources }) =>
        resources.some((pattern) => matches(pattern, groupResource)),
      )?.providers ?? [IDENTITY];
      this.known.set(storageResource, found);
    }
    return found;
  }
}

function matches(pattern: string, { group, resource }: GroupResource): boolean {
  if (pattern === "*.*") return true;
  const dot = pattern.indexOf(".");
  const [name, patternGroup] =
    dot < 0 ? [pattern, ""] : [pattern.slice(0, dot), pattern.slice(dot + 1)];
  return patternGroup === group && (name === "*" || name === resource);
}

const unreadable = ({ message }: Error): Error =>
  apiError("InternalError", `Internal error occurred: ${message}`);
