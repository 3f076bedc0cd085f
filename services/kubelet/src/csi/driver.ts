import type { Clock } from "@flotilla/base";
import { Channel, Code, RpcError, type UnaryMethod } from "@flotilla/rpc";
import {
  type NodeExpandVolumeRequest,
  type NodeGetInfoResponse,
  type NodePublishVolumeRequest,
  NodeService,
  NodeServiceCapability_RPC_Type,
  type NodeStageVolumeRequest,
  type NodeUnpublishVolumeRequest,
  type NodeUnstageVolumeRequest,
} from "@flotilla/rpc/csi";

/**
 * Upstream's timeout for one call. A driver that needs longer is called again and resumes its work.
 */
const CALL_TIMEOUT_MS = 120_000;

/**
 * After these errors, the operation may still be in progress, or may have completed with its
 * response lost.
 */
const UNCERTAIN: readonly number[] = [
  Code.CANCELLED,
  Code.DEADLINE_EXCEEDED,
  Code.RESOURCE_EXHAUSTED,
  Code.ABORTED,
  Code.UNAVAILABLE,
];

/**
 * Returns whether a failed call has certainly changed nothing (see "Error Scheme" in the CSI
 * specification).
 */
export const isFinal = (error: unknown): boolean =>
  error instanceof RpcError && !UNCERTAIN.includes(error.code);

/** The connection to the node service of a storage driver. */
export class CsiDriver {
  private readonly channel: Channel;
  private known: Promise<ReadonlySet<number>> | undefined;

  constructor(clock: Clock, socket: string) {
    this.channel = new Channel(`unix://${socket}`, { clock });
  }

  info = (): Promise<NodeGetInfoResponse> => this.call(NodeService.nodeGetInfo, {});
  stage = (request: NodeStageVolumeRequest) => this.call(NodeService.nodeStageVolume, request);
  unstage = (request: NodeUnstageVolumeRequest) =>
    this.call(NodeService.nodeUnstageVolume, request);
  publish = (request: NodePublishVolumeRequest) =>
    this.call(NodeService.nodePublishVolume, request);
  unpublish = (request: NodeUnpublishVolumeRequest) =>
    this.call(NodeService.nodeUnpublishVolume, request);
  expand = (request: NodeExpandVolumeRequest) => this.call(NodeService.nodeExpandVolume, request);

  /** Returns whether a volume must be staged once per node before it is published to pods. */
  stages = (): Promise<boolean> =>
    this.supports(NodeServiceCapability_RPC_Type.STAGE_UNSTAGE_VOLUME);
  /** Returns whether the node has to call the driver after a volume has grown. */
  expands = (): Promise<boolean> => this.supports(NodeServiceCapability_RPC_Type.EXPAND_VOLUME);
  /** Returns whether the driver itself sets the group of the files to the pod's group. */
  setsGroup = (): Promise<boolean> =>
    this.supports(NodeServiceCapability_RPC_Type.VOLUME_MOUNT_GROUP);
  /**
   * Returns whether the driver supports the SINGLE_NODE_SINGLE_WRITER and SINGLE_NODE_MULTI_WRITER
   * access modes.
   */
  supportsMultiWriter = (): Promise<boolean> =>
    this.supports(NodeServiceCapability_RPC_Type.SINGLE_NODE_MULTI_WRITER);

  close(): void {
    this.channel.close();
  }

  private async supports(capability: number): Promise<boolean> {
    this.known ??= this.capabilities().catch((error) => {
      this.known = undefined; // the next call retries
      throw error;
    });
    return (await this.known).has(capability);
  }

  private async capabilities(): Promise<ReadonlySet<number>> {
    const { capabilities } = await this.call(NodeService.nodeGetCapabilities, {});
    return new Set(
      capabilities.map(({ type }) => type?.value.type).filter((type) => type !== undefined),
    );
  }

  private call<Q, R>(method: UnaryMethod<Q, R>, request: Q): Promise<R> {
    return this.channel.call(method, request, { timeoutMs: CALL_TIMEOUT_MS });
  }
}
