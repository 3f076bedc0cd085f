import { join } from "node:path";
import { CSIDrivers, Nodes } from "@flotilla/api";
import { type Clock, type Logger, sleep } from "@flotilla/base";
import type { ApiClient, EventRecorder } from "@flotilla/client";
import type { KubeletConfig } from "../config.ts";
import { claimStatusWriter } from "../csi/claim-status.ts";
import { CsiNodeWriter } from "../csi/csi-node.ts";
import type { CsiDriver } from "../csi/driver.ts";
import { CsiDrivers } from "../csi/drivers.ts";
import { VolumeExpansion } from "../csi/expansion.ts";
import { syncVolumeLimits } from "../csi/volume-limits.ts";
import { CsiVolumes } from "../csi/volumes.ts";
import { formatError } from "../errors.ts";
import { DraManager } from "../resource-claims/manager.ts";
import { PluginManager } from "./plugin-manager.ts";

const RETRY_MS = 2_000;
/** How often failed unstage operations are retried. */
const UNSTAGE_MS = 5_000;

export interface NodePlugins {
  volumes: CsiVolumes;
  /** Expands the volumes of the type `local`, which have no driver. */
  localExpansion: VolumeExpansion;
  claims: DraManager;
  /** Finds drivers and keeps CSINode up to date until the signal is aborted. */
  run(signal: AbortSignal): Promise<void>;
}

export interface NodePluginDeps {
  client: ApiClient;
  clock: Clock;
  log: Logger;
  recorder: EventRecorder;
  /** Called with the UID of a pod whose devices have changed their health. */
  podChanged(uid: string): void;
}

/**
 * Creates the components that manage the node's plugins: CSI drivers with their volumes, and DRA
 * drivers with their claims.
 */
export function createNodePlugins(
  deps: NodePluginDeps,
  { rootDirectory: root, nodeName }: Pick<KubeletConfig, "rootDirectory" | "nodeName">,
): NodePlugins {
  const { client, clock, log, recorder } = deps;
  const writer = new CsiNodeWriter(client, nodeName);
  const onRegistered = (name: string, driver: CsiDriver) => writer.onRegistered(name, driver);
  const drivers = new CsiDrivers({ clock, onRegistered, onDeregistered: writer.onDeregistered });

  const claims = new DraManager({ client, clock, log, changed: deps.podChanged }, root, nodeName);
  const types = { CSIPlugin: drivers, DRAPlugin: claims };
  const registry = new PluginManager({ clock, log }, join(root, "plugins_registry"), types);

  const csiDriver = (name: string) => client.get(CSIDrivers, name);
  const inUse = async (volumesInUse: readonly string[]) => {
    await client.patch(
      Nodes,
      nodeName,
      { type: "merge", body: { status: { volumesInUse } } },
      { subresource: "status" },
    );
  };
  const expansion = { ...claimStatusWriter(client, clock), event: recorder.event };
  const volumes = new CsiVolumes(
    {
      driver: (name) => drivers.registered.get(name),
      inUse,
      updateLimit: onRegistered,
      expansion,
    },
    root,
    nodeName,
  );

  const unstage = async (signal: AbortSignal) => {
    while (!signal.aborted) {
      await sleep(clock, UNSTAGE_MS, signal);
      await volumes
        .unstageUnused()
        .catch((error) => log.warn("unused volumes stay staged", { error: formatError(error) }));
    }
  };

  return {
    claims,
    volumes,
    localExpansion: new VolumeExpansion({ ...expansion, nodeName }),
    async run(signal) {
      void unstage(signal);
      // CSINode needs the Node object as its owner, which may not exist yet.
      while (!signal.aborted) {
        const why = await writer.ensure().then(() => undefined, formatError);
        if (why === undefined) break;
        log.debug("CSINode not written", { why });
        await sleep(clock, RETRY_MS, signal);
      }

      void syncVolumeLimits(
        { clock, log, drivers: () => drivers.registered, csiDriver, updateLimit: onRegistered },
        signal,
      );
      await registry.run(signal);
      drivers.close();
      claims.close();
    },
  };
}
