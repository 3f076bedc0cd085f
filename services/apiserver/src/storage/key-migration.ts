/**
 * Moves objects from the keys of earlier versions to upstream's, before the server serves anything.
 * 1. Each object moves in one guarded transaction, so servers may migrate at once, or crash midway.
 * 2. Nothing moves while a server of an earlier version runs. It would report the objects as
 *    deleted, and controllers would then delete their dependents.
 * 3. Values are encrypted again, because AES-GCM authenticates the key.
 */

import { isApiError } from "@flotilla/api";
import { findLegacyKeys } from "@flotilla/api/etcd-keys.ts";
import { type Clock, type Logger, sleep } from "@flotilla/base";
import type { KeyValue } from "@flotilla/rpc/etcd/kv";
import { SEALED } from "./encryption/provider.ts";
import type { Transformer } from "./encryption/transformer.ts";
import type { EtcdClient } from "./etcd/client.ts";
import { buildGuardedTxn, getRevision } from "./etcd/requests.ts";
import { resourceOfKey } from "./keys.ts";

const RETRY_MS = 2_000;
/** If an object exists under both keys, the legacy one is kept below this prefix. */
const SUPERSEDED_PREFIX = "/flotilla/superseded";

interface MigrationDeps {
  client: Pick<EtcdClient, "txn" | "compact">;
  clock: Clock;
  log: Logger;
  transformer: Transformer | undefined;
}

interface Move {
  from: KeyValue;
  key: string;
  value: Buffer;
}

class MigrationBlockedError extends Error {
  override name = "MigrationBlockedError";
}

/**
 * @param values everything that API servers have stored
 * @returns whether there were legacy keys. If so, read the values again and repeat the call
 */
export async function migrateKeys(
  deps: MigrationDeps,
  values: readonly KeyValue[],
): Promise<boolean> {
  const targets = findLegacyKeys(values.map(({ key }) => key.toString()));
  if (targets.size === 0) return false;

  try {
    requireNoLegacyServer(deps, values);
    await applyMoves(deps, planMoves(deps, values, targets));
  } catch (error) {
    if (!(error instanceof MigrationBlockedError)) throw error;
    deps.log.error("not serving until objects can be moved to upstream's etcd keys", {
      reason: error.message,
    });
    await sleep(deps.clock, RETRY_MS);
  }
  return true;
}

/** The lease of an earlier version has no `subsets`. */
function requireNoLegacyServer(deps: MigrationDeps, values: readonly KeyValue[]): void {
  const lease = values.find(
    (kv) =>
      resourceOfKey(kv.key.toString()) === "masterleases" &&
      !decrypt(deps, "masterleases", kv).includes('"subsets"'),
  );
  if (lease) {
    throw new MigrationBlockedError(
      `an API server of an earlier version holds ${lease.key}: stop it, or restart it with this version`,
    );
  }
}

function planMoves(
  deps: MigrationDeps,
  values: readonly KeyValue[],
  targets: ReadonlyMap<string, string>,
): Move[] {
  const existing = new Set(values.map(({ key }) => key.toString()));

  return values.flatMap((from) => {
    const key = targets.get(from.key.toString());
    if (key === undefined) return [];

    if (existing.has(key)) {
      const backup = `${SUPERSEDED_PREFIX}/${from.modRevision}${from.key}`;
      deps.log.warn("an object also exists under its legacy key", { key, backup });
      return [{ from, key: backup, value: from.value }];
    }

    const resource = resourceOfKey(key);
    const value = decrypt(deps, resource, from);
    return [{ from, key, value: deps.transformer?.seal(resource, key, value) ?? value }];
  });
}

async function applyMoves({ client, log }: MigrationDeps, moves: readonly Move[]): Promise<void> {
  let revision = 0;
  for (const { from, key, value } of moves) {
    const { response } = await client.txn(
      buildGuardedTxn([
        { key: from.key.toString(), revision: from.modRevision, value: undefined },
        { key, revision: 0, value, lease: from.lease },
      ]),
    );
    revision = getRevision(response);
  }
  log.info("moved objects to upstream's etcd keys", { count: moves.length });

  // A list or watch from an earlier revision would miss these objects, so it must expire.
  await client.compact(revision);
}

function decrypt({ transformer }: MigrationDeps, resource: string, kv: KeyValue): Buffer {
  try {
    const { value } = transformer?.open(resource, kv.key.toString(), kv.value) ?? kv;
    if (!value.subarray(0, SEALED.length).equals(SEALED)) return value;
  } catch (error) {
    if (!isApiError(error)) throw error;
  }
  throw new MigrationBlockedError(
    `${kv.key} cannot be decrypted: add its key to --encryption-provider-config, or delete it with etcdctl`,
  );
}
