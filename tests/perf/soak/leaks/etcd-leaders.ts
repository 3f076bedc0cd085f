import { readFileSync } from "node:fs";
import { join } from "node:path";
import { systemClock } from "@flotilla/process";
import { Channel, hotPathDial } from "@flotilla/rpc";
import { MaintenanceService, type StatusResponse } from "@flotilla/rpc/etcd";
import { eventually } from "@flotilla/testing";

const TIMEOUT_MS = 5000;

/** Transfers etcd leadership from member to member. */
export class EtcdLeaders {
  private readonly members: Channel[];

  /**
   * @param dir the cluster's state directory, with the certificates of the first control plane node
   */
  constructor(dir: string, addresses: readonly string[]) {
    const pki = (file: string) =>
      readFileSync(join(dir, "nodes/cp1/etc/kubernetes/pki/etcd", file), "utf8");
    const tls = {
      ca: pki("ca.crt"),
      cert: pki("healthcheck-client.crt"),
      key: pki("healthcheck-client.key"),
    };
    this.members = addresses.map(
      (address) =>
        new Channel(`https://${address}:2379`, { clock: systemClock, dial: hotPathDial, tls }),
    );
  }

  /** Lets the members lead in turn until the leader has changed `count` times. */
  async change(count: number): Promise<void> {
    if (count > 0 && this.members.length < 2) {
      throw new Error("a leader change needs several etcd members");
    }
    for (let i = 0; i < count; i++) {
      await eventually("another member leads", () => this.changeOnce());
    }
  }

  /** The largest database size among the members. */
  async sizeBytes(): Promise<number> {
    const statuses = await eventually("all members respond", () => this.statuses());
    return Math.max(...statuses.map(({ dbSize }) => Number(dbSize)));
  }

  close(): void {
    for (const member of this.members) member.close();
  }

  private statuses(): Promise<StatusResponse[]> {
    return Promise.all(
      this.members.map((member) =>
        member.call(MaintenanceService.status, {}, { timeoutMs: TIMEOUT_MS }),
      ),
    );
  }

  private async changeOnce(): Promise<boolean> {
    const ids = (await this.statuses()).map(({ header, leader }) => ({
      id: header!.memberId,
      leader,
    }));
    const leading = ids.findIndex(({ id, leader }) => id === leader);
    if (leading < 0) return false;
    const next = (leading + 1) % ids.length;
    await this.members[leading]!.call(
      MaintenanceService.moveLeader,
      { targetID: ids[next]!.id },
      { timeoutMs: TIMEOUT_MS },
    );
    return true;
  }
}
