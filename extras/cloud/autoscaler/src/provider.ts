import { readFileSync } from "node:fs";
import { type Node, unmarshal } from "@flotilla/api";
import type { Clock } from "@flotilla/base";
import { Channel } from "@flotilla/rpc";
import { CloudProviderService } from "@flotilla/rpc/autoscaler";
import { parse } from "yaml";
import type { Group } from "./view.ts";

/** A cloud provider that creates and deletes nodes. */
export interface Provider {
  groups(): Promise<Group[]>;
  increaseSize(group: string, delta: number): Promise<void>;
  remove(group: string, nodes: readonly Node[]): Promise<void>;
  close(): void;
}

/** The file for `--cloud-config`, as upstream's autoscaler reads it. */
interface CloudConfig {
  /** The address of the cloud provider, as host:port. */
  address: string;
  key?: string;
  cert?: string;
  cacert?: string;
}

const TIMEOUT_MS = 60_000;

/**
 * Connects to a cloud provider over upstream's `externalgrpc` protocol.
 * @param file path of the `--cloud-config` file
 */
export function connectProvider(file: string, clock: Clock): Provider {
  const config = parse(readFileSync(file, "utf8")) as CloudConfig;
  const { key, cert, cacert } = config;
  const read = (path: string) => readFileSync(path, "utf8");
  // Without certificates, upstream's autoscaler uses no TLS either.
  const tls =
    key && cert && cacert ? { key: read(key), cert: read(cert), ca: read(cacert) } : undefined;
  const channel = new Channel(`${tls ? "https" : "http"}://${config.address}`, { clock, tls });
  const options = { timeoutMs: TIMEOUT_MS };

  return {
    async groups() {
      await channel.call(CloudProviderService.refresh, {}, options);
      const { nodeGroups } = await channel.call(CloudProviderService.nodeGroups, {}, options);
      return Promise.all(
        nodeGroups.map(async ({ id, minSize, maxSize }) => {
          const [{ targetSize }, { instances }, { nodeBytes }] = await Promise.all([
            channel.call(CloudProviderService.nodeGroupTargetSize, { id }, options),
            channel.call(CloudProviderService.nodeGroupNodes, { id }, options),
            channel.call(CloudProviderService.nodeGroupTemplateNodeInfo, { id }, options),
          ]);
          const template = unmarshal<Node>("core/v1.Node", nodeBytes);

          return {
            id,
            min: minSize,
            max: maxSize,
            target: targetSize,
            template,
            instances: instances.map((one) => one.id),
          };
        }),
      );
    },
    async increaseSize(id, delta) {
      await channel.call(CloudProviderService.nodeGroupIncreaseSize, { id, delta }, options);
    },
    async remove(id, nodes) {
      const named = nodes.map(({ metadata, spec }) => ({
        name: metadata.name!,
        providerID: spec?.providerID ?? "",
        labels: metadata.labels ?? {},
        annotations: metadata.annotations ?? {},
      }));
      await channel.call(CloudProviderService.nodeGroupDeleteNodes, { id, nodes: named }, options);
    },
    close: () => channel.close(),
  };
}
