import { getApiVersion, type KubeObject, type ResourceType } from "@flotilla/api";
import type { Clock } from "@flotilla/base";
import type { ApiAccess } from "./access.ts";

/**
 * Minimum time between discovery requests for a missing kind, which may have been installed since.
 */
const DISCOVERY_TTL_MS = 5_000;

/** Caches API discovery, and refreshes it on a miss. */
export class Kinds {
  private readonly clock: Clock;
  private readonly access: Pick<ApiAccess, "kinds">;
  private known: ResourceType<KubeObject>[] = [];
  private refreshedMs = -Infinity;

  constructor(clock: Clock, access: Pick<ApiAccess, "kinds">) {
    this.clock = clock;
    this.access = access;
  }

  /**
   * Returns the resource type of a kind, or undefined if the server doesn't have it. An unknown
   * kind refreshes discovery, unless that was done recently.
   */
  async find({
    apiVersion,
    kind,
  }: {
    apiVersion?: string;
    kind?: string;
  }): Promise<ResourceType<KubeObject> | undefined> {
    const lookUp = () =>
      this.known.find((type) => type.kind === kind && getApiVersion(type) === apiVersion);
    const found = lookUp();
    if (found || this.clock.monotonic() - this.refreshedMs < DISCOVERY_TTL_MS) return found;
    await this.refresh();
    return lookUp();
  }

  async refresh(): Promise<readonly ResourceType<KubeObject>[]> {
    this.known = await this.access.kinds();
    this.refreshedMs = this.clock.monotonic();
    return this.known;
  }
}
