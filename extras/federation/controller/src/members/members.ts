import { apiError, type KubeObject, type ResourceType, Secrets, type Stored } from "@flotilla/api";
import { type Clock, type Logger, type Random, sleep } from "@flotilla/base";
import {
  type ApiClient,
  type ClientConfig,
  createInformerFactory,
  type Informer,
  type InformerFactory,
  type InformerSync,
} from "@flotilla/client";
import type { Cluster } from "@flotilla/federation-api";
import { MANAGED } from "../names.ts";
import type { ApiAccess } from "./access.ts";
import { Kinds } from "./kinds.ts";

/**
 * How long a controller waits for a member's caches to sync. The informers keep retrying afterward.
 */
const CACHE_SYNC_TIMEOUT_MS = 5_000;

export interface MemberDeps {
  clock: Clock;
  random: Random;
  log: Logger;
  /** A client for the federation's API server, which stores the credentials. */
  client: ApiClient;
  connect(config: ClientConfig): ApiAccess;
}

/** A cluster of the federation, with a connection to its API server and caches of its objects. */
export class Member {
  readonly name: string;
  readonly access: ApiAccess;
  readonly kinds: Kinds;
  /** Changes with the address and the credentials. */
  readonly identity: string;
  readonly informers: InformerFactory;
  private readonly clock: Clock;
  private readonly stop = new AbortController();

  constructor(deps: MemberDeps, name: string, access: ApiAccess, identity: string) {
    this.name = name;
    this.access = access;
    this.identity = identity;
    this.clock = deps.clock;
    this.kinds = new Kinds(deps.clock, access);
    this.informers = createInformerFactory({ ...deps, client: access.client });
    this.informers.start(this.stop.signal);
  }

  /** Returns the informer for the objects of a kind that the federation manages. */
  managed(type: ResourceType<KubeObject>): Informer<KubeObject> {
    return this.informers.informer(type, { labelSelector: `${MANAGED.label}=${MANAGED.value}` });
  }

  /**
   * Waits for these caches to sync.
   * @throws ApiError on timeout, for example if the cluster has just failed
   */
  async waitForCacheSync(caches: readonly InformerSync[]): Promise<void> {
    const done = new AbortController();
    await Promise.race([
      Promise.all(caches.map((cache) => cache.synced())),
      sleep(this.clock, CACHE_SYNC_TIMEOUT_MS, done.signal, this.stop.signal),
    ]);
    done.abort();
    const unsynced = caches.find((cache) => !cache.hasSynced());
    if (unsynced) {
      throw apiError(
        "ServiceUnavailable",
        `cluster ${this.name} has not listed its ${unsynced.type.resource} yet`,
      );
    }
  }

  close(): void {
    this.stop.abort();
    this.access.close();
  }
}

/**
 * A listener that is called for each member once it is connected, and again if its address or
 * credentials have changed.
 */
type JoinListener = (member: Member) => void;

/** Owns the connections to the members. The cluster controller opens and closes them. */
export class Members {
  private readonly deps: MemberDeps;
  private readonly members = new Map<string, Member>();
  private readonly listeners: JoinListener[] = [];

  constructor(deps: MemberDeps) {
    this.deps = deps;
  }

  get(name: string): Member | undefined {
    return this.members.get(name);
  }

  all(): Member[] {
    return [...this.members.values()];
  }

  /** Registers a listener for members that join. Call it before the controllers start. */
  onJoin(listener: JoinListener): void {
    this.listeners.push(listener);
  }

  /**
   * Returns the connection to a cluster, reconnecting if its address or credentials have changed.
   * @throws ApiError, or Error if credentials are missing
   */
  async connect({ metadata, spec }: Stored<Cluster>): Promise<Member> {
    const name = metadata.name;
    if (!spec.apiEndpoint || !spec.secretRef) {
      throw new Error("spec.apiEndpoint and spec.secretRef are needed");
    }

    const secret = await this.deps.client.get(Secrets, spec.secretRef.name, {
      namespace: spec.secretRef.namespace,
    });
    const read = (key: string) => Buffer.from(secret.data?.[key] ?? "", "base64").toString("utf8");
    const token = read("token");
    if (!token) {
      throw new Error(`Secret ${spec.secretRef.namespace}/${spec.secretRef.name} has no token`);
    }

    const config: ClientConfig = {
      server: spec.apiEndpoint,
      grpcServers: [],
      tls: {
        ...(read("caBundle") ? { ca: read("caBundle") } : {}),
        insecureSkipVerify: spec.insecureSkipTLSVerification === true,
      },
      credentials: { kind: "token", token },
      userAgent: "federation",
    };
    const identity = JSON.stringify(config);
    const before = this.members.get(name);
    if (before?.identity === identity) return before;

    before?.close();
    const member = new Member(this.deps, name, this.deps.connect(config), identity);
    this.members.set(name, member);
    for (const listener of this.listeners) listener(member);
    return member;
  }

  disconnect(name: string): void {
    this.members.get(name)?.close();
    this.members.delete(name);
  }

  close(): void {
    for (const name of [...this.members.keys()]) this.disconnect(name);
  }
}
