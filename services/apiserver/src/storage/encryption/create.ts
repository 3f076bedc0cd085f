import { BUILTIN_RESOURCES } from "@flotilla/api";
import type { Clock, Logger, Random } from "@flotilla/base";
import { FileReload } from "../../file-reload.ts";
import { parseEncryptionConfig } from "./config.ts";
import { type GroupResource, Transformer } from "./transformer.ts";

/** The file of --encryption-provider-config. */
export interface EncryptionConfig {
  path: string;
  text: string;
  /** Whether the file is reloaded when it changes. */
  reload: boolean;
}

export interface Encryption {
  readonly transformer: Transformer;
  start(): void;
  stop(): void;
}

/**
 * Sets up encryption at rest. Returns undefined if there is no configuration.
 * @throws Error if the configuration is invalid, since the server would otherwise store secrets
 *   unencrypted
 */
export function createEncryption(
  { clock, random, log }: { clock: Clock; random: Random; log: Logger },
  config: EncryptionConfig | undefined,
): Encryption | undefined {
  if (!config) return undefined;
  const transformer = new Transformer(parseEncryptionConfig(config.text, random), toGroupResource);
  const reload = new FileReload(clock, [config.path], [config.text], {
    use([text = ""]) {
      transformer.replace(parseEncryptionConfig(text, random));
      log.info("loaded new encryption config");
    },
    onError: (error) =>
      log.error("failed to reload the encryption config, keeping the previous one", { error }),
  });
  return {
    transformer,
    start: () => void (config.reload && reload.start()),
    stop: () => reload.stop(),
  };
}

/**
 * Maps the resource segment of an etcd key to its group and resource. For custom resources it
 * contains the group. Unknown names without a group are assigned to the core group.
 */
function toGroupResource(storageResource: string): GroupResource {
  for (const { storage } of BUILTIN_RESOURCES) {
    if (storage?.resource === storageResource) {
      return { group: storage.group, resource: storage.resource };
    }
  }
  const [resource = "", group = ""] = storageResource.split("/").reverse();
  return { group, resource };
}
