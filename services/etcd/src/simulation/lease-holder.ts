import * as rpc from "@flotilla/rpc/etcd";
import { callOnce, frame } from "@flotilla/rpc/transport";
import type { SimConnection } from "../virtual/connection.ts";
import type { SimNetwork } from "../virtual/network.ts";
import type { Simulator } from "../virtual/simulator.ts";
import { type HeldLease, minLifetime_ms } from "./check-leases.ts";
import type { Recording } from "./client.ts";

const TTL_S = 2;
const THINK_MS = [0, 500] as const;
const CALL_TIMEOUT_MS = 1500;
/** The probability that the client abandons its lease and requests a new one. A new leader may not have applied the latest leases yet. */
const NEW_LEASE_PROBABILITY = 0.3;
const KEYS = 2;

/**
 * A client that holds a lease with keys, and renews it on random members. No member may report it as expired within the TTL after the last
 * acknowledged renewal. `checkLeases` validates the keys at the end.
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
      const granted_ms = this.simulator.now_ms;
      const id = await this.onRandomMember(grant);
      if (id) await this.hold({ id, ttl_s: TTL_S, confirmed_ms: [granted_ms], keys: [] });
      else await this.pause();
    }
  }

  /** Puts keys with the lease and renews it for a while, or until a member reports it as expired. */
  private async hold(lease: HeldLease): Promise<void> {
    const { id } = lease;
    this.simulator.note(this.name, `holds lease ${id}`);
    this.leases.push(lease);
    while (!this.stopped && !this.simulator.chance(NEW_LEASE_PROBABILITY)) {
      if (lease.keys.length < KEYS && !(await this.put(lease))) return this.lost(lease);
      await this.pause();
      const sent_ms = this.simulator.now_ms;
      const ttl_s = await this.onRandomMember((connection) => renew(connection, id));
      if (ttl_s === 0) return this.lost(lease);
      if (ttl_s !== undefined) lease.confirmed_ms.push(sent_ms);
    }
    if (this.simulator.chance(0.5)) await this.revoke(lease);
  }

  private lost(lease: HeldLease): void {
    const held_ms = Math.round(this.simulator.now_ms - lease.confirmed_ms.at(-1)!);
    this.simulator.note(this.name, `has lost lease ${lease.id} after ${held_ms} ms`);
    if (held_ms >= minLifetime_ms(lease)) return;
    this.onViolation(`${this.name} has lost lease ${lease.id} of ${lease.ttl_s} s only ${held_ms} ms after it was granted or renewed`);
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
      const response = await callOnce(connection, "/etcdserverpb.KV/Put", request).catch((error) => {
        isNotFound = /requested lease not found/.test(error.message);
        throw error;
      });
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
    const revoked: HeldLease["revoked"] = { requested_ms: this.simulator.now_ms };
    lease.revoked = revoked;
    const request = rpc.LeaseRevokeRequest.encode({ ID: lease.id }).finish();
    revoked.revision = await this.onRandomMember(
      async (connection) =>
        rpc.LeaseRevokeResponse.decode(await callOnce(connection, "/etcdserverpb.Lease/LeaseRevoke", request)).header!.revision,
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
  private async onRandomMember<T>(send: (connection: SimConnection) => Promise<T>): Promise<T | undefined> {
    const connection = this.network.connect(this.name, this.simulator.pick(this.urls()));
    if (!connection) return undefined;
    const timeout = this.simulator.sleep(CALL_TIMEOUT_MS).then((): undefined => undefined);
    const response = await Promise.race([send(connection).catch((): undefined => undefined), timeout]);
    connection.close();
    return response;
  }
}

async function grant(connection: SimConnection): Promise<string> {
  const request = rpc.LeaseGrantRequest.encode({ TTL: TTL_S, ID: "0" }).finish();
  return rpc.LeaseGrantResponse.decode(await callOnce(connection, "/etcdserverpb.Lease/LeaseGrant", request)).ID;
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
