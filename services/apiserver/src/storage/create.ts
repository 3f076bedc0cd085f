import type { BaseDeps } from "@flotilla/process";
import type { Dial } from "@flotilla/rpc";
import { createEncryption, type EncryptionConfig } from "./encryption/create.ts";
import type { EtcdConfig } from "./etcd/client.ts";
import { EtcdClient } from "./etcd/client.ts";
import { Compactor } from "./etcd/compactor.ts";
import { EtcdStore } from "./etcd-store.ts";

export interface StorageConfig {
  etcd: EtcdConfig;
  /** Time between two compactions. 0 disables them. */
  compactionMs: number;
  /** The encryption configuration. Undefined if nothing is encrypted at rest. */
  encryption: EncryptionConfig | undefined;
}

/** The EtcdStore and its background tasks: compaction, and reloading of encryption keys. */
export interface Storage {
  readonly store: EtcdStore;
  start(): void;
  stop(): void;
}

/**
 * Creates the storage layer.
 * @param deps `dial` opens connections to etcd. By default it uses real sockets
 */
export function createStorage(
  deps: BaseDeps & { dial?: Dial },
  { etcd, compactionMs, encryption }: StorageConfig,
): Storage {
  const { clock, log, random, dial, tracer } = deps;
  const encrypted = createEncryption(deps, encryption);
  const client = new EtcdClient(clock, log, { ...etcd, dial, random, tracer });
  const store = new EtcdStore(clock, log, client, {
    transformer: encrypted?.transformer,
    maxHistory: etcd.maxHistory,
  });
  const compactor = new Compactor(client, clock, log, compactionMs);
  return {
    store,
    start() {
      encrypted?.start();
      compactor.start();
    },
    stop() {
      encrypted?.stop();
      compactor.stop();
    },
  };
}
