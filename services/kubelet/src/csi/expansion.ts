import {
  compareQuantity,
  type PersistentVolumeClaim,
  parseQuantity,
  quantityValue,
} from "@flotilla/api";
import { Code } from "@flotilla/rpc";
import { formatError } from "../errors.ts";
import type { Pod } from "../pods/pod.ts";
import type { CsiVolumeSpec } from "./requests.ts";

export interface ExpansionDeps {
  nodeName: string;
  /**
   * Writes the new size to the claim's status, and removes the condition that it waits for the
   * node.
   */
  expanded(claim: PersistentVolumeClaim, storage: string): Promise<void>;
  /**
   * Writes the progress of the node-side expansion to the claim's status (KEP-1790).
   * @param error the message of the condition NodeResizeError
   */
  progressed(
    claim: PersistentVolumeClaim,
    step: "NodeResizeInProgress" | "NodeResizeInfeasible",
    error?: string,
  ): Promise<void>;
  event(
    object: Pod | PersistentVolumeClaim,
    type: "Normal" | "Warning",
    reason: string,
    message: string,
  ): void;
}

/** What an expansion needs to know about a volume. `driver` and `handle` identify it. */
type Use = Pick<CsiVolumeSpec, "name" | "driver" | "handle" | "size" | "readOnly">;

/** Expands the file system of one volume. */
export interface Expander {
  /** Returns whether the volume needs node-side expansion. */
  expands(): Promise<boolean>;
  expand(sizeBytes: number): Promise<unknown>;
  /** Returns whether this error from `expand` is final, so the expansion has definitely failed. */
  isFinal(error: unknown): boolean;
}

export interface Expansion {
  pod: Pod;
  use: Use;
  claim: PersistentVolumeClaim | undefined;
  /**
   * Whether a pod uses the volume already. A failure is only reported then, and doesn't stop the
   * pod.
   */
  mounted: boolean;
}

/**
 * The gRPC codes after which retrying with the same size is infeasible. The user may then request a
 * smaller one.
 */
const INFEASIBLE: readonly unknown[] = [Code.INVALID_ARGUMENT, Code.OUT_OF_RANGE, Code.NOT_FOUND];
/**
 * The resize statuses in which the node must act. A controller that predates KEP-1790 sets none.
 */
const NODE_RESIZE_STATUSES = [undefined, "NodeResizePending", "NodeResizeInProgress"];

/**
 * Performs node-side volume expansion: after a volume has grown, resizes its file system and
 * updates the claim's status.
 */
export class VolumeExpansion {
  private readonly deps: ExpansionDeps;
  /**
   * The size of each volume for which no further call is needed. Either the volume has this size,
   * or the driver doesn't support online expansion.
   */
  private readonly handledSizes = new Map<string, string>();
  /** Volumes whose last expansion the driver has rejected. */
  private readonly failed = new Set<string>();

  constructor(deps: ExpansionDeps) {
    this.deps = deps;
  }

  /**
   * Returns whether the volume is larger than its claim's status reports. Pods that mount it
   * read-only don't expand it.
   */
  isDue(use: Use, claim: PersistentVolumeClaim | undefined): claim is PersistentVolumeClaim {
    const capacity = claim?.status?.capacity?.["storage"];
    if (
      capacity === undefined ||
      use.readOnly ||
      this.handledSizes.get(getVolumeKey(use)) === use.size
    ) {
      return false;
    }
    return NODE_RESIZE_STATUSES.includes(getResizeStatus(claim!)) && isSmaller(capacity, use.size);
  }

  /**
   * Expands the file system if necessary.
   * @throws Error if this fails for a volume that isn't mounted yet
   */
  async expand(expander: Expander, { pod, use, claim, mounted }: Expansion): Promise<void> {
    if (!this.isDue(use, claim)) return;

    try {
      // Drivers without this capability finish expansions in their controller.
      if (!(await expander.expands())) return;
      if (getResizeStatus(claim) === "NodeResizePending") {
        await this.deps.progressed(claim, "NodeResizeInProgress");
      }
      await expander.expand(quantityValue(use.size)).catch(async (error) => {
        if (getResizeStatus(claim) !== undefined && expander.isFinal(error)) {
          await this.recordFailure(use, claim, error);
        }
        throw error;
      });
      await this.deps.expanded(claim, use.size);
    } catch (error) {
      const why = `Expander.NodeExpand failed to expand the volume : ${formatError(error)}`;
      const onlyOffline = (error as { code?: unknown }).code === Code.FAILED_PRECONDITION;
      if (!mounted && !onlyOffline) throw new Error(why, { cause: error });
      if (onlyOffline) this.handledSizes.set(getVolumeKey(use), use.size);
      const message = `NodeExpandVolume.NodeExpandVolume failed for volume "${use.name}" : ${why}`;
      this.deps.event(pod, "Warning", "VolumeResizeFailed", message);
      return;
    }

    this.handledSizes.set(getVolumeKey(use), use.size);
    this.failed.delete(getVolumeKey(use));
    const message = `MountVolume.NodeExpandVolume succeeded for volume "${use.name}" ${this.deps.nodeName}`;
    for (const object of [pod, claim]) {
      this.deps.event(object, "Normal", "FileSystemResizeSuccessful", message);
    }
  }

  /** Records a failed expansion in the claim's status, for its controller and the user. */
  private async recordFailure(
    use: Use,
    claim: PersistentVolumeClaim,
    error: unknown,
  ): Promise<void> {
    // If the user has requested another size since the last failure, hand control back to the
    // controller.
    const requested = claim.spec?.resources?.requests?.["storage"] ?? use.size;
    const isInfeasible =
      this.failed.has(getVolumeKey(use)) &&
      (isSmaller(requested, use.size) || isSmaller(use.size, requested));
    this.failed.add(getVolumeKey(use));
    const step =
      isInfeasible || INFEASIBLE.includes((error as { code: unknown }).code)
        ? "NodeResizeInfeasible"
        : "NodeResizeInProgress";
    await this.deps.progressed(claim, step, `failed to expand pvc with ${formatError(error)}`);
  }

  /**
   * Forgets the expansions of a volume that no pod on this node uses anymore. An expansion that has
   * failed before may succeed at the next mount.
   */
  forget(volume: Pick<CsiVolumeSpec, "driver" | "handle">): void {
    this.handledSizes.delete(getVolumeKey(volume));
    this.failed.delete(getVolumeKey(volume));
  }
}

const getResizeStatus = ({ status }: PersistentVolumeClaim): string | undefined =>
  status?.allocatedResourceStatuses?.["storage"];
const isSmaller = (a: string, b: string): boolean =>
  compareQuantity(parseQuantity(a), parseQuantity(b)) < 0;
const getVolumeKey = ({ driver, handle }: Pick<CsiVolumeSpec, "driver" | "handle">): string =>
  `${driver}^${handle}`;
