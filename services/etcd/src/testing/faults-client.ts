/** Sets and clears the faults of a real member. */
import { encodeSetRequest } from "../faults/codec.ts";
import { FAULTS_PATH } from "../faults/service.ts";
import { type FaultSet, LINK_OK, type LinkFault } from "../faults/state.ts";
import { EtcdClient } from "./client.ts";

export class FaultsClient {
  private readonly client: EtcdClient;

  /** @param peerUrl a member serves its faults on the same address as its peers */
  constructor(peerUrl: string) {
    this.client = new EtcdClient(peerUrl);
  }

  async set(faults: Partial<FaultSet>): Promise<void> {
    await this.client.call(`${FAULTS_PATH}/SetFaults`, encodeSetRequest(faults));
  }

  async clear(): Promise<void> {
    await this.client.call(`${FAULTS_PATH}/ClearFaults`, Buffer.alloc(0));
  }

  close(): void {
    this.client.close();
  }
}

export const link = (over: Partial<LinkFault>): LinkFault => ({ ...LINK_OK, ...over });
