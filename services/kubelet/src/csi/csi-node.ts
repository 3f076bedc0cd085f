import {
  type CSINode,
  CSINodes,
  isAlreadyExists,
  isNotFound,
  jsonEqual,
  Nodes,
} from "@flotilla/api";
import type { ApiClient } from "@flotilla/client";
import type { CsiDriver } from "./driver.ts";

type Entry = NonNullable<NonNullable<CSINode["spec"]>["drivers"]>[number];

/**
 * Publishes the storage drivers of this node in its CSINode object, and their topology in labels of
 * the Node object.
 */
export class CsiNodeWriter {
  private readonly client: ApiClient;
  private readonly nodeName: string;

  constructor(client: ApiClient, nodeName: string) {
    this.client = client;
    this.nodeName = nodeName;
  }

  async onRegistered(name: string, driver: CsiDriver): Promise<void> {
    const { nodeId, maxVolumesPerNode, accessibleTopology } = await driver.info();
    const segments = accessibleTopology?.segments ?? {};
    const topologyKeys = Object.keys(segments).sort();
    if (topologyKeys.length > 0) {
      await this.client.patch(Nodes, this.nodeName, {
        type: "merge",
        body: { metadata: { labels: segments } },
      });
    }
    const entry: Entry = { name, nodeID: nodeId, topologyKeys };
    if (maxVolumesPerNode > 0) entry.allocatable = { count: maxVolumesPerNode };
    await this.write((drivers) => [...drivers.filter((one) => one.name !== name), entry]);
  }

  onDeregistered = (name: string): Promise<void> =>
    this.write((drivers) => drivers.filter((one) => one.name !== name));

  /** Creates the CSINode object if it doesn't exist. Every node has one, even without drivers. */
  ensure = (): Promise<void> => this.write((drivers) => drivers);

  private async write(change: (drivers: Entry[]) => Entry[]): Promise<void> {
    const found = await this.client.get(CSINodes, this.nodeName).catch((error) => {
      if (isNotFound(error)) return undefined;
      throw error;
    });
    if (found) {
      const drivers = change(found.spec?.drivers ?? []);
      // The update includes the resource version, so that two drivers which register at the same
      // time don't overwrite each other.
      if (!jsonEqual(drivers, found.spec?.drivers ?? [])) {
        await this.client.update(CSINodes, { ...found, spec: { ...found.spec, drivers } });
      }
      return;
    }
    const { uid } = (await this.client.get(Nodes, this.nodeName)).metadata;
    const ownerReferences = [{ apiVersion: "v1", kind: "Node", name: this.nodeName, uid }];
    const created: CSINode = {
      metadata: { name: this.nodeName, ownerReferences },
      spec: { drivers: change([]) },
    };
    await this.client.create(CSINodes, created).catch((error) => {
      if (isAlreadyExists(error)) return this.write(change);
      throw error;
    });
  }
}
