import { existsSync } from "node:fs";
import { mkdir, readdir, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { CSIDriver, PersistentVolumeClaim, VolumeAttachment } from "@flotilla/api";
import { csiVolumeName, isApiError } from "@flotilla/api";
import { ignoreErrorCodes, KeyedMutex, Mutex } from "@flotilla/base";
import { assertNoMountsIn } from "@flotilla/process/mount-table.ts";
import { Code } from "@flotilla/rpc";
import type { NodeExpandVolumeRequest } from "@flotilla/rpc/csi";
import { Checkpoint } from "../checkpoint.ts";
import type { ObjectSource } from "../env/resolve.ts";
import { PodRejectionError } from "../errors.ts";
import type { Pod } from "../pods/pod.ts";
import { type CsiDriver, isFinal } from "./driver.ts";
import { type Expander, type ExpansionDeps, VolumeExpansion } from "./expansion.ts";
import {
  attachmentName,
  buildCapability,
  type CsiVolumeSpec,
  type NamespacedName,
  needsFsGroup,
  podInfo,
  stagingDirName,
} from "./requests.ts";

/** Reads the API objects that describe drivers, attached volumes and claims. */
export interface CsiSource {
  claim(namespace: string, name: string): Promise<PersistentVolumeClaim | undefined>;
  csiDriver(name: string): Promise<CSIDriver | undefined>;
  attachment(name: string): Promise<VolumeAttachment | undefined>;
}

/**
 * Sources for what a driver may need about a pod: its secrets, and tokens of its service account.
 */
export interface CsiSources {
  objects: ObjectSource;
  token(pod: Pod, audience: string | undefined, expirationSeconds: number): Promise<string>;
}

export interface CsiDeps {
  driver(name: string): CsiDriver | undefined;
  /** Publishes which volumes are in use on this node, so that they aren't detached. */
  inUse(volumes: readonly string[]): Promise<void>;
  /** Fetches the node's volume limit from a driver and publishes it. */
  updateLimit(name: string, driver: CsiDriver): Promise<void>;
  expansion: Omit<ExpansionDeps, "nodeName">;
}

/**
 * The vol_data.json next to each mounted volume. A kubelet needs it to unmount the volume after a
 * restart.
 */
interface VolumeData {
  driverName: string;
  volumeHandle: string;
  inline: boolean;
  staged: boolean;
}

const CSI_VOLUMES_DIR = "kubernetes.io~csi";
const PLUGINS = "plugins/kubernetes.io/csi";
const DATA = "vol_data.json";

/**
 * A rejection handler that turns a missing path into undefined. Any other error must fail the
 * caller. Otherwise a volume would count as unused, and be detached while it is mounted.
 */
const undefinedIfAbsent = ignoreErrorCodes("ENOENT", "ENOTDIR");
const namesIn = async (directory: string): Promise<string[]> =>
  (await readdir(directory).catch(undefinedIfAbsent)) ?? [];

/**
 * Mounts and unmounts the volumes of storage drivers on this node. Invariants:
 * 1. Before a driver is called for a volume, the volume's data are on disk, and the cluster knows
 *    that it is in use.
 * 2. A volume is staged as long as any pod of this node uses it. If a driver then fails to unstage
 *    it, `unused` remembers it on disk until that succeeds, so that the pod can be deleted and a
 *    kubelet restart forgets nothing.
 * 3. Calls for the same volume run one after another.
 */
export class CsiVolumes {
  private readonly deps: CsiDeps;
  private readonly root: string;
  private readonly nodeName: string;
  private readonly volumeLocks = new KeyedMutex();
  private readonly ready = new Set<string>();
  private readonly expansion: VolumeExpansion;
  /** The volumesInUse in the node's status, or undefined if unknown. */
  private reported: string | undefined;
  /** Whether the node's status may list other volumes than those in use. */
  private mustReport: boolean;
  private readonly statusUpdates = new Mutex();

  constructor(deps: CsiDeps, root: string, nodeName: string) {
    this.deps = deps;
    this.root = root;
    this.nodeName = nodeName;
    this.expansion = new VolumeExpansion({ ...deps.expansion, nodeName });
    // The previous kubelet may have exited between unstaging a volume and reporting it.
    this.mustReport = existsSync(join(root, PLUGINS));
  }

  /**
   * Mounts a volume for a pod. Returns its path, and whether the kubelet still has to set the group
   * of its files.
   * @throws Error if this isn't possible yet
   */
  mount(
    pod: Pod,
    use: CsiVolumeSpec,
    sources: CsiSources & { objects: CsiSource },
  ): Promise<{ path: string; needsFsGroup: boolean }> {
    return this.withVolumeLock(use, async () => {
      const driver = this.driver(use.driver, "mounter.SetUpAt failed to get CSI client: ");
      const csiDriver = await sources.objects.csiDriver(use.driver);
      const path = join(this.dir(pod.metadata.uid, use.name), "mount");
      const key = `${pod.metadata.uid}/${use.name}`;

      const group = pod.spec?.securityContext?.fsGroup;
      const delegated = group !== undefined && (await driver.setsGroup());
      const result = { path, needsFsGroup: !delegated && needsFsGroup(use, csiDriver) };

      const mounted = this.ready.has(key);
      const claim =
        use.claim && (await sources.objects.claim(use.claim.namespace ?? "", use.claim.name ?? ""));
      if (mounted && !csiDriver?.spec?.requiresRepublish && !this.expansion.isDue(use, claim)) {
        return result;
      }

      const staged = !use.inline && (await driver.stages());
      const data: VolumeData = {
        driverName: use.driver,
        volumeHandle: use.handle,
        inline: use.inline,
        staged,
      };
      const volumeCapability = buildCapability(
        use,
        delegated ? group : undefined,
        await driver.supportsMultiWriter(),
      );
      const stagingTargetPath = staged ? this.staging(data) : "";
      const at = { volumeId: use.handle, stagingTargetPath, volumeCapability };

      const expand = (volumePath: string) =>
        this.expansion.expand(createExpander(driver, { ...at, volumePath }, use, sources), {
          pod,
          use,
          claim,
          mounted,
        });
      if (mounted && !csiDriver?.spec?.requiresRepublish) {
        await expand(path);
        return result;
      }

      checkMode(use, csiDriver);
      if (
        use.accessModes.includes("ReadWriteOncePod") &&
        (await this.othersWith(pod.metadata.uid, data)).length > 0
      ) {
        throw new Error(
          "volume uses the ReadWriteOncePod access mode and is already in use by another pod",
        );
      }

      const needsAttachment = !use.inline && csiDriver?.spec?.attachRequired !== false;
      const publishContext = needsAttachment
        ? await this.attached(pod, use, csiDriver, sources.objects)
        : {};

      this.record(pod.metadata.uid, use.name).save(data);
      await this.unused(data).remove();
      await this.reportVolumesInUse();

      const common = { ...at, publishContext };
      if (staged) {
        await mkdir(stagingTargetPath, { recursive: true, mode: 0o750 });
        const secrets = await fetchSecrets(use.stageSecret, sources);
        try {
          await driver.stage({ ...common, secrets, volumeContext: use.attributes });
        } catch (error) {
          // Don't unstage a volume that was never staged, unless another pod has staged it already.
          if (isFinal(error) && (await this.othersWith(pod.metadata.uid, data)).length === 0) {
            this.record(pod.metadata.uid, use.name).save({ ...data, staged: false });
          }
          throw error;
        }
        // Some drivers can only expand a file system before a pod uses it.
        if (!use.block && !mounted) await expand(stagingTargetPath);
      }

      const tokens = await tokensFor(pod, csiDriver, sources);
      const inSecrets = csiDriver?.spec?.serviceAccountTokenInSecrets === true;
      const podContext = csiDriver?.spec?.podInfoOnMount ? podInfo(pod, use.inline) : {};
      const volumeContext = { ...use.attributes, ...podContext, ...(inSecrets ? {} : tokens) };
      const secrets = {
        ...(await fetchSecrets(use.publishSecret, sources)),
        ...(inSecrets ? tokens : {}),
      };

      await driver.publish({
        ...common,
        targetPath: path,
        readonly: use.readOnly,
        secrets,
        volumeContext,
      });
      await expand(path);
      this.ready.add(key);
      return result;
    });
  }

  /**
   * Unmounts all CSI volumes of a pod. Rejects if a driver fails or isn't registered. The pod's
   * directory has to stay until this succeeds.
   */
  async unmount(uid: string): Promise<void> {
    const names = await readdir(join(this.root, "pods", uid, "volumes", CSI_VOLUMES_DIR)).catch(
      undefinedIfAbsent,
    );
    if (!names) return;
    for (const name of names) {
      // As upstream, the pod stays if it is unknown which driver must unpublish its volume.
      const data = this.record(uid, name).load("fail");
      if (!data) continue;
      await this.withVolumeLock({ driver: data.driverName, handle: data.volumeHandle }, () =>
        this.release(uid, name, data),
      );
    }
    // If the directory is empty, an earlier attempt has unmounted everything, but may have failed
    // to report it.
    await this.reportVolumesInUse();
  }

  private async release(uid: string, name: string, data: VolumeData): Promise<void> {
    const driver = this.driver(data.driverName);
    const targetPath = join(this.dir(uid, name), "mount");
    await driver.unpublish({ volumeId: data.volumeHandle, targetPath });
    // If the driver is wrong, the volume's data would be deleted below.
    assertNoMountsIn(this.dir(uid, name));
    this.ready.delete(`${uid}/${name}`);
    const others = await this.othersWith(uid, data);
    if (others.length === 0) {
      this.expansion.forget({ driver: data.driverName, handle: data.volumeHandle });
    }
    if (data.staged && others.length === 0) {
      this.unused(data).save(data);
      await this.unstage(data).catch(() => {}); // unstageUnused retries it, and reports the error
    }
    await rm(this.dir(uid, name), { recursive: true, force: true });
    // Another volume of the pod may fail to unmount, which mustn't keep this one attached.
    this.mustReport = true;
  }

  private async unstage(data: VolumeData): Promise<void> {
    const stagingTargetPath = this.staging(data);
    await this.driver(data.driverName).unstage({ volumeId: data.volumeHandle, stagingTargetPath });
    assertNoMountsIn(dirname(stagingTargetPath));
    await rm(dirname(stagingTargetPath), { recursive: true, force: true });
  }

  /**
   * Retries failed unstage operations, unless a pod uses them meanwhile. It also repeats a failed
   * report of the volumes in use, without which they would stay attached to this node forever.
   * @throws the last driver's error, after all volumes have been tried
   */
  async unstageUnused(): Promise<void> {
    const left = await this.pendingUnstage();
    let failure: unknown;
    for (const data of left) {
      const use = { driver: data.driverName, handle: data.volumeHandle };
      await this.withVolumeLock(
        use,
        async () => this.unused(data).load() && this.unstage(data),
      ).catch((error) => {
        failure = error;
      });
    }
    if (left.length > 0 || this.mustReport) await this.reportVolumesInUse();
    if (failure) throw failure;
  }

  private async pendingUnstage(): Promise<VolumeData[]> {
    const dirs = await namesIn(join(this.root, PLUGINS));
    const staged = dirs.map(async (driver) =>
      (await namesIn(join(this.root, PLUGINS, driver)))
        .map((volume) =>
          new Checkpoint<VolumeData>(join(this.root, PLUGINS, driver, volume, DATA)).load(),
        )
        .filter((data) => data !== undefined && data !== null),
    );
    return (await Promise.all(staged)).flat();
  }

  /**
   * Returns the metadata that the attachment of the volume has produced.
   * @throws Error if the volume isn't attached yet; PodRejection if the attach limit is lower than
   *   the scheduler saw (KEP-4876)
   */
  private async attached(
    pod: Pod,
    use: CsiVolumeSpec,
    csiDriver: CSIDriver | undefined,
    source: CsiSource,
  ): Promise<Record<string, string>> {
    const attachment = await source
      .attachment(attachmentName(use.handle, use.driver, this.nodeName))
      .catch((error) => {
        // A node may only read its own attachments, so one that doesn't exist yet is Forbidden too.
        if (isApiError(error, "Forbidden")) return undefined;
        throw error;
      });

    // A detach in progress would remove the volume from under the new pod. A new attachment is
    // created afterwards.
    if (attachment?.metadata.deletionTimestamp && !this.record(pod.metadata.uid, use.name).load()) {
      throw new Error("volume attachment is being deleted");
    }
    if (attachment?.status?.attached) return attachment.status.attachmentMetadata ?? {};

    const { message: why, errorCode } = attachment?.status?.attachError ?? {};
    if (
      errorCode === Code.RESOURCE_EXHAUSTED &&
      csiDriver?.spec?.nodeAllocatableUpdatePeriodSeconds
    ) {
      await this.deps.updateLimit(use.driver, this.driver(use.driver));
      const message = `Node has reached its volume attachment limit, rejecting pod. unattached volumes=[${use.name}]: ${why}`;
      throw new PodRejectionError("VolumeAttachmentLimitExceeded", message);
    }

    throw new Error(
      why
        ? `volume is not attached: ${why}`
        : `waiting for the volume ${use.name} to be attached to node ${this.nodeName}`,
    );
  }

  /**
   * Returns the registered driver with this name, or throws.
   * @param step begins the error message
   */
  private driver(name: string, step = ""): CsiDriver {
    const driver = this.deps.driver(name);
    if (driver) return driver;
    throw new Error(
      `kubernetes.io/csi: ${step}driver name ${name} not found in the list of registered CSI drivers`,
    );
  }

  /** Returns the other pods of this node that use the volume. */
  private async othersWith(
    uid: string,
    { driverName, volumeHandle }: VolumeData,
  ): Promise<{ uid: string }[]> {
    const records = await this.podVolumes();
    return records.filter(
      (one) =>
        one.data.driverName === driverName &&
        one.data.volumeHandle === volumeHandle &&
        one.uid !== uid,
    );
  }

  private async podVolumes(): Promise<{ uid: string; data: VolumeData }[]> {
    const records: { uid: string; data: VolumeData }[] = [];
    for (const uid of await namesIn(join(this.root, "pods"))) {
      for (const name of await namesIn(join(this.root, "pods", uid, "volumes", CSI_VOLUMES_DIR))) {
        const data = this.record(uid, name).load();
        if (data) records.push({ uid, data });
      }
    }
    return records;
  }

  /**
   * Reports the volumes in use even if they haven't changed. If this fails, `unstageUnused` retries
   * it.
   */
  resyncVolumesInUse(): Promise<void> {
    // An in-flight report may still go to the old Node object, so the cache is cleared only after
    // it completes.
    void this.statusUpdates.runExclusive(() => {
      this.reported = undefined;
    });
    return this.reportVolumesInUse().catch(() => {});
  }

  /**
   * Reports are serialized, because an older list that arrived last would remain in the node's
   * status.
   */
  private reportVolumesInUse(): Promise<void> {
    return this.statusUpdates.runExclusive(() =>
      this.report().catch((error) => {
        this.reported = undefined; // the request may still have taken effect
        this.mustReport = true;
        throw error;
      }),
    );
  }

  private async report(): Promise<void> {
    this.mustReport = false;
    const records = (await this.podVolumes())
      .map(({ data }) => data)
      .filter((data) => !data.inline);
    const all = [...records, ...(await this.pendingUnstage())];
    const names = [
      ...new Set(
        all.map(({ driverName, volumeHandle }) => csiVolumeName(driverName, volumeHandle)),
      ),
    ].sort();
    if (this.reported === names.join("\n")) return;
    await this.deps.inUse(names);
    this.reported = names.join("\n");
  }

  private dir = (uid: string, name: string): string =>
    join(this.root, "pods", uid, "volumes", CSI_VOLUMES_DIR, name);
  private record = (uid: string, name: string) =>
    new Checkpoint<VolumeData>(join(this.dir(uid, name), DATA));
  private unused = (data: VolumeData) =>
    new Checkpoint<VolumeData>(join(dirname(this.staging(data)), DATA));
  private staging = ({ driverName, volumeHandle }: VolumeData): string =>
    join(this.root, PLUGINS, driverName, stagingDirName(volumeHandle), "globalmount");

  private withVolumeLock<T>(
    { driver, handle }: { driver: string; handle: string },
    work: () => Promise<T>,
  ): Promise<T> {
    return this.volumeLocks.runExclusive(`${driver}^${handle}`, work);
  }
}

function checkMode({ inline, driver }: CsiVolumeSpec, csiDriver: CSIDriver | undefined): void {
  const modes = csiDriver?.spec?.volumeLifecycleModes ?? ["Persistent"];
  const mode = inline ? "Ephemeral" : "Persistent";
  if (modes.includes(mode)) return;
  throw new Error(
    `volume mode "${mode}" not supported by driver ${driver} (only supports ${JSON.stringify(modes)})`,
  );
}

type ExpandTarget = Omit<NodeExpandVolumeRequest, "capacityRange" | "secrets">;

const createExpander = (
  driver: CsiDriver,
  target: ExpandTarget,
  use: CsiVolumeSpec,
  sources: CsiSources,
): Expander => ({
  expands: () => driver.expands(),
  expand: async (requiredBytes) =>
    driver.expand({
      ...target,
      capacityRange: { requiredBytes, limitBytes: 0 },
      secrets: await fetchSecrets(use.expandSecret, sources),
    }),
  isFinal,
});

async function fetchSecrets(
  ref: NamespacedName | undefined,
  { objects }: CsiSources,
): Promise<Record<string, string>> {
  if (!ref?.name) return {};
  const secret = await objects.secret(ref.namespace ?? "", ref.name);
  if (!secret) throw new Error(`secret "${ref.name}" not found`);
  return Object.fromEntries(
    Object.entries(secret.data ?? {}).map(([key, value]) => [
      key,
      Buffer.from(value, "base64").toString(),
    ]),
  );
}

/**
 * Creates tokens of the pod's service account for the audiences that the driver's CSIDriver lists.
 */
async function tokensFor(
  pod: Pod,
  driver: CSIDriver | undefined,
  sources: CsiSources,
): Promise<Record<string, string>> {
  const requests = driver?.spec?.tokenRequests ?? [];
  if (requests.length === 0) return {};
  const tokens = await Promise.all(
    requests.map(async ({ audience, expirationSeconds }) => {
      const token = await sources.token(pod, audience || undefined, expirationSeconds ?? 3_600);
      return [audience, { token, expirationTimestamp: parseExpiry(token) }];
    }),
  );
  return { "csi.storage.k8s.io/serviceAccount.tokens": JSON.stringify(Object.fromEntries(tokens)) };
}

/** Returns the expiration time from a token's claims. */
function parseExpiry(token: string): string {
  const { exp } = JSON.parse(
    Buffer.from(token.split(".")[1] ?? "", "base64url").toString() || "{}",
  ) as { exp?: number };
  return new Date((exp ?? 0) * 1_000).toISOString();
}
