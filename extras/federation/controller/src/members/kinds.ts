import { apiVersionOf, type KubeObject, type ResourceType } from "@flotilla/api";
import type { Clock } from "@flotilla/base";
import type { ApiAccess } from "./access.ts";

/** A kind that was missing may have been installed after this time. */
const PATIENCE_MS = 5_000;

/** Knows the kinds of an API server. It asks again when somebody needs a kind that it doesn't know. */
export class Kinds {
  private readonly clock: Clock;
  private readonly access: Pick<ApiAccess, "kinds">;
  private known: ResourceType<KubeObject>[] = [];
  private asked_ms = -Infinity;

  constructor(clock: Clock, access: Pick<ApiAccess, "kinds">) {
    this.clock = clock;
    this.access = access;
  }

  /** Returns undefined if the server doesn't have this kind. */
  async find({ apiVersion, kind }: { apiVersion?: string; kind?: string }): Promise<ResourceType<KubeObject> | undefined> {
    const look = () => this.known.find((type) => type.kind === kind && apiVersionOf(type) === apiVersion);
    const found = look();
    if (found || this.clock.monotonic() - this.asked_ms < PATIENCE_MS) return found;
    await this.refresh();
    return look();
  }

  async refresh(): Promise<readonly ResourceType<KubeObject>[]> {
    this.known = await this.access.kinds();
    this.asked_ms = this.clock.monotonic();
    return this.known;
  }
}
