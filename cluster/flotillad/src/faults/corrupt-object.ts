import type { Effect, InjectedFault } from "@flotilla/control";
import { UsageError } from "@flotilla/control/errors.ts";
import type { Channel } from "@flotilla/rpc";
import {
  Compare,
  Compare_CompareTarget,
  KVService,
  PutRequest,
  RangeRequest,
} from "@flotilla/rpc/etcd";
import type { KeyValue } from "@flotilla/rpc/etcd/kv";
import { ETCD_DATA } from "./etcd-restore.ts";

const REGISTRY = "/registry/";
const TIMEOUT_MS = 2000;
/**
 * These bytes are put in front of the stored value, which then is neither JSON nor protobuf, and has
 * no prefix of an encryption provider. The original thus stays in etcd, whatever happens to
 * flotillad.
 */
const GARBAGE = Buffer.from("corrupted by flotilla:");

const isCorrupt = ({ value }: KeyValue): boolean =>
  value.subarray(0, GARBAGE.length).equals(GARBAGE);

/**
 * Makes an object's value in etcd undecodable, as after a damaged write or the loss of an encryption
 * key. The API servers can then neither read, list, change nor delete it.
 */
export class CorruptObject implements InjectedFault {
  readonly exclusive: readonly string[];
  /** A backup from the time of this fault would bring the garbage back after it has been healed. */
  readonly shared = [ETCD_DATA];
  private readonly key: string;
  private readonly connect: () => Promise<Pick<Channel, "call">>;
  private isApplied = false;

  /**
   * @param path the object's key below /registry, such as "secrets/default/db"
   * @param connect resolves to a channel to an etcd member that responds
   */
  constructor(path: string, connect: () => Promise<Pick<Channel, "call">>) {
    this.key = path.startsWith(REGISTRY) ? path : REGISTRY + path;
    this.connect = connect;
    this.exclusive = [`the key ${this.key}`];
  }

  /**
   * Corrupts the value once. An object that is repaired or deleted in etcd stays so.
   * @throws UsageError if etcd has no such key
   */
  async apply(): Promise<void> {
    if (this.isApplied) return;
    const exists = await this.update((stored) =>
      isCorrupt(stored) ? undefined : Buffer.concat([GARBAGE, stored.value]),
    );
    if (!exists) {
      throw new UsageError(
        `etcd has no key ${this.key}; to list its keys, run: flotilla etcdctl get --prefix --keys-only ${REGISTRY}`,
      );
    }
    this.isApplied = true;
  }

  async effect(): Promise<Effect> {
    return { hits: this.isApplied ? 1 : 0, text: `made the value of ${this.key} undecodable` };
  }

  async heal(): Promise<void> {
    await this.update((stored) =>
      isCorrupt(stored) ? stored.value.subarray(GARBAGE.length) : undefined,
    );
  }

  /**
   * Replaces the value without overwriting a concurrent change, and resolves to whether the key
   * exists.
   * @param change returns the new value, or undefined to keep the stored one
   */
  private async update(change: (stored: KeyValue) => Buffer | undefined): Promise<boolean> {
    const member = await this.connect();
    const key = Buffer.from(this.key);
    const options = { timeoutMs: TIMEOUT_MS };

    for (;;) {
      const { kvs } = await member.call(KVService.range, RangeRequest.create({ key }), options);
      const [stored] = kvs;
      const value = stored && change(stored);
      if (!value) return stored !== undefined;

      const isUnchanged = Compare.create({
        key,
        target: Compare_CompareTarget.MOD,
        targetUnion: { $case: "modRevision", value: stored.modRevision },
      });
      const put = PutRequest.create({ key, value, ignoreLease: true });
      const { succeeded } = await member.call(
        KVService.txn,
        {
          compare: [isUnchanged],
          success: [{ request: { $case: "requestPut", value: put } }],
          failure: [],
        },
        options,
      );
      if (succeeded) return true;
    }
  }
}
