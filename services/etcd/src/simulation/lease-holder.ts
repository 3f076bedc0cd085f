import * as rpc from "@flotilla/rpc/etcd";
import { callOnce, frame } from "@flotilla/rpc/transport";
import type { SimConnection } from "../virtual/connection.ts";
import type { SimNetwork } from "../virtual/network.ts";
import type { Simulator } from "../virtual/simulator.ts";
import { type HeldLease, minLifetimeMs } from "./check-leases.ts";
import type { Recording } from "./client.ts";

const TTL_SECONDS = 2;
const THINK_MS = [0, 500] as const;
const CALL_TIMEOUT_MS = 1500;
/**
 * The probability that the client abandons its lease and requests a new one. A new leader may not
 * have applied the latest leases yet.
 */
const NEW_LEASE_PROBABILITY = 0.3;
const KEYS = 2;

/**
 * A client that holds a lease with keys, and renews it on random members. No member may report it
 * as expired within the TTL after the last acknowledged renewal. `checkLeases` validates the keys
 * at the end.
 */
export class LeaseHolder {
  private readonly simulator: Simulator;
  private readonly network: SimNetwork;
  readonly name: string;
  private readonly urls: () => readonly string[];
  private readonly recording: Recording;
  private readonly onViolation: (what: string) => void;
  private stopped = false;
  readonly leases: HeldLease[] = [];

  constructor(
    simulator: Simulator,
    network: SimNetwork,
    name: string,
    urls: () => readonly string[],
    recording: Recording,
    onViolation: (what: string) => void,
  ) {
    this.simulator = simulator;
    this.network = network;
    this.name = name;
    this.urls = urls;
    this.recording = recording;
    this.onViolation = onViolation;
  }

  stop(): void {
    this.stopped = true;
  }

  async run(): Promise<void> {
    while (!this.stopped) {
      const grantedMs = this.simulator.nowMs;
      const id = await this.onRandomMember(grant);
      if (id) {
        await this.hold({ id, ttlSeconds: TTL_SECONDS, confirmedMs: [grantedMs], keys: [] });
      } else {
        await this.pause();
      }
    }
  }

  /**
   * Puts keys with the lease and renews it for a while, or until a member reports it as expired.
   */
  private async hold(lease: HeldLease): Promise<void> {
    const { id } = lease;
    this.simulator.note(this.name, `holds lease ${id}`);
    this.leases.push(lease);
    while (!this.stopped && !this.simulator.chance(NEW_LEASE_PROBABILITY)) {
      if (lease.keys.length < KEYS && !(await this.put(lease))) return this.lost(lease);
      await this.pause();
      const sentMs = this.simulator.nowMs;
      const ttlSeconds = await this.onRandomMember((connection) => renew(connection, id));
      if (ttlSeconds === 0) return this.lost(lease);
      if (ttlSeconds !== undefined) lease.confirmedMs.push(sentMs);
    }
    if (this.simulator.chance(0.5)) await this.revoke(lease);
  }

  private lost(lease: HeldLease): void {
    const heldMs = Math.round(this.simulator.nowMs - lease.confirmedMs.at(-1)!);
    this.simulator.note(this.name, `has lost lease ${lease.id} after ${heldMs} ms`);
    if (heldMs >= minLifetimeMs(lease)) return;
    this.onViolation(
      `${this.name} has lost lease ${lease.id} of ${lease.ttlSeconds} s only ${heldMs} ms after it was granted or renewed`,
    );
  }

  /** Puts a key with the lease. Returns false if a member says that there is no such lease. */
  private async put(lease: HeldLease): Promise<boolean> {
    const { recording, simulator } = this;
    const key = `lease ${lease.id} ${lease.keys.length}`;
    const value = this.name;
    lease.keys.push(key);

    const request = rpc.PutRequest.encode(
      rpc.PutRequest.create({ key: Buffer.from(key), value: Buffer.from(value), lease: lease.id }),
    ).finish();
    const call = recording.tick();
    let isNotFound = false;
    const revision = await this.onRandomMember(async (connection) => {
      const response = await callOnce(connection, "/etcdserverpb.KV/Put", request).catch(
        (error) => {
          isNotFound = /requested lease not found/.test(error.message);
          throw error;
        },
      );
      return rpc.PutResponse.decode(response).header!.revision;
    });

    const output = revision === undefined ? undefined : { kind: "put" as const, revision };
    recording.operations.push({
      client: this.name,
      call,
      return: output ? recording.tick() : Infinity,
      input: { kind: "put", key, value },
      output,
    });
    simulator.note(this.name, `put ${key} ${output ? `at ${revision}` : "indeterminate"}`);
    return !isNotFound;
  }

  private async revoke(lease: HeldLease): Promise<void> {
    const revoked: HeldLease["revoked"] = { requestedMs: this.simulator.nowMs };
    lease.revoked = revoked;
    const request = rpc.LeaseRevokeRequest.encode({ ID: lease.id }).finish();
    revoked.revision = await this.onRandomMember(
      async (connection) =>
        rpc.LeaseRevokeResponse.decode(
          await callOnce(connection, "/etcdserverpb.Lease/LeaseRevoke", request),
        ).header!.revision,
    );
    this.simulator.note(
      this.name,
      `revokes lease ${lease.id} ${revoked.revision === undefined ? "without a response" : `by ${revoked.revision}`}`,
    );
  }

  private pause(): Promise<void> {
    return this.simulator.sleep(this.simulator.between(...THINK_MS));
  }

  /** Calls a random member. Returns undefined if there is no response. */
  private async onRandomMember<T>(
    send: (connection: SimConnection) => Promise<T>,
  ): Promise<T | undefined> {
    const connection = this.network.connect(this.name, this.simulator.pick(this.urls()));
    if (!connection) return undefined;
    const timeout = this.simulator.sleep(CALL_TIMEOUT_MS).then((): undefined => undefined);
    const response = await Promise.race([
      send(connection).catch((): undefined => undefined),
      timeout,
    ]);
    connection.close();
    return response;
  }
}

async function grant(connection: SimConnection): Promise<string> {
  const request = rpc.LeaseGrantRequest.encode({ TTL: TTL_SECONDS, ID: "0" }).finish();
  return rpc.LeaseGrantResponse.decode(
    await callOnce(connection, "/etcdserverpb.Lease/LeaseGrant", request),
  ).ID;
}

/** Renews a lease once. Returns its TTL in seconds, which is 0 if the lease has expired. */
function renew(connection: SimConnection, id: string): Promise<number> {
  return new Promise((resolve, reject) => {
    const call = connection.call(
      { path: "/etcdserverpb.Lease/LeaseKeepAlive", metadata: {} },
      {
        onMessage: (m) => resolve(rpc.LeaseKeepAliveResponse.decode(m).TTL),
        onClose: () => reject(new Error("ended without a response")),
      },
    );
    call.write(frame(rpc.LeaseKeepAliveRequest.encode({ ID: id }).finish()), true);
  });
}
