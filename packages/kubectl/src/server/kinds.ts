import type { ResourceType } from "@flotilla/api";
import { isNonEmpty } from "@flotilla/base";
import {
  ALL_GROUPS,
  type GroupDiscoveryList,
  type ServedKind,
  servedKinds,
} from "@flotilla/client/rest/served-kinds.ts";
import { CommandError } from "../errors.ts";
import type { Server } from "./server.ts";

export type Kind = ServedKind;

/** Fetches the served kinds through aggregated discovery. */
export async function discover(server: Server): Promise<Kind[]> {
  const read = async (path: string) =>
    servedKinds(await server.request<GroupDiscoveryList>(path, { accept: ALL_GROUPS }));
  return (await Promise.all([read("/api"), read("/apis")])).flat();
}

/** Formats a resource with its group, such as "deployments.apps", or "pods" in the core group. */
export const groupResource = ({
  resource,
  group,
}: Pick<ResourceType, "resource" | "group">): string =>
  group === "" ? resource : `${resource}.${group}`;

/**
 * Resolves a plural, singular, short name or kind, with an optional group and version, as
 * client-go's RESTMapper does.
 */
export class Kinds {
  private readonly load: () => Promise<Kind[]>;
  private known: Kind[] | undefined;

  /** @param cached cached discovery results. On a cache miss, discovery runs again */
  constructor(load: () => Promise<Kind[]>, cached?: Kind[]) {
    this.load = load;
    this.known = cached;
  }

  async all(): Promise<readonly Kind[]> {
    return (this.known ??= await this.load());
  }

  /**
   * Returns the kind with this name, such as "deploy", "deployments.apps" or "deployments.v1.apps".
   * @throws CommandError
   */
  async named(name: string): Promise<Kind> {
    const found = await this.find(name);
    if (!found) {
      throw new CommandError(
        `the server doesn't have a resource type ${JSON.stringify(name.split(".")[0])}`,
      );
    }
    return found;
  }

  /** Works like `named`, but returns undefined if the server has no such kind. */
  find(name: string): Promise<Kind | undefined> {
    return this.search((kinds) => findNamed(kinds, name));
  }

  /** Returns the kind of an object in a file. */
  ofObject(apiVersion: string, kind: string): Promise<Kind | undefined> {
    const slash = apiVersion.indexOf("/");
    const [group, version] =
      slash < 0 ? ["", apiVersion] : [apiVersion.slice(0, slash), apiVersion.slice(slash + 1)];
    return this.search((kinds) =>
      kinds.find((each) => each.group === group && each.version === version && each.kind === kind),
    );
  }

  /**
   * Returns the names of all kinds in a category such as "all", or undefined if there is no such
   * category.
   */
  async category(name: string): Promise<string[] | undefined> {
    const members = (await this.all()).filter(({ categories }) => categories.includes(name));
    return members.length === 0 ? undefined : [...new Set(members.map(groupResource))];
  }

  private async search(
    find: (kinds: readonly Kind[]) => Kind | undefined,
  ): Promise<Kind | undefined> {
    const cached = this.known !== undefined;
    const found = find(await this.all());
    if (found || !cached) return found;
    this.known = await this.load();
    return find(this.known);
  }
}

function findNamed(kinds: readonly Kind[], text: string): Kind | undefined {
  const [name = "", ...rest] = text.split(".");

  const matches = (kind: Kind): boolean => {
    const lower = name.toLowerCase();
    return (
      kind.resource === lower ||
      kind.singular === lower ||
      kind.shortNames.includes(name) ||
      kind.kind.toLowerCase() === lower
    );
  };

  // Names of resources win over short names, as there are few short names and one may also be the
  // name of a custom kind.
  const exact = (kind: Kind) =>
    kind.resource === name.toLowerCase() || kind.singular === name.toLowerCase();
  const among = (predicate: (kind: Kind) => boolean) => {
    const found = kinds.filter((kind) => matches(kind) && predicate(kind));
    return found.find(exact) ?? found[0];
  };

  if (!isNonEmpty(rest)) return among(() => true);
  const version = rest[0];
  const group = rest.slice(1).join(".");
  return (
    (rest.length > 1
      ? among((kind) => kind.version === version && kind.group === group)
      : undefined) ??
    among(
      (kind) =>
        kind.group === rest.join(".") ||
        (kind.group.startsWith(`${rest.join(".")}.`) && rest.length === 1),
    )
  );
}
