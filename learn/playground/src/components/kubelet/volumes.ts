import {
  type Pod,
  planVolume,
  podDirectory,
  type VolumeMounter,
  volumeFiles,
} from "@flotilla/kubelet/core";
import { withoutCredentials } from "@flotilla/kubelet/simulated";
import { Directory, File, type FileTree } from "@flotilla/shell";

type SetUp = Parameters<VolumeMounter["setUp"]>;

/**
 * Sets up volumes as directories on a node's disk in memory. Files have no owners or modes there.
 */
export class SimulatedMounter implements VolumeMounter {
  private readonly disk: FileTree;
  private readonly root: string;
  /**
   * The paths of the files that were written into each volume. Anything else in it is the mount
   * point of another volume.
   */
  private readonly written = new WeakMap<Directory, string[]>();

  /** @param root the kubelet's root directory */
  constructor(disk: FileTree, root: string) {
    this.disk = disk;
    this.root = root;
  }

  async addPod(uid: string): Promise<void> {
    this.disk.mkdirAll(podDirectory(this.root, uid));
  }

  async setUp(pod: Pod, { volume, block }: SetUp[1], sources: SetUp[2]): Promise<string> {
    if (block) throw new Error("simulated nodes have no block devices");
    const plan = planVolume(this.root, pod, volume);
    switch (plan.kind) {
      case "emptyDir":
      case "hostPath":
        return this.ensure(plan.path);
      case "local":
        return this.ensure(plan.source);
      case "nfs":
        return this.ensure(`/mnt/nfs/${plan.server}/${plan.share}`);
      case "files":
        this.write(plan.path, await volumeFiles(pod, withoutCredentials(volume), sources));
        return plan.path;
      default:
        throw new Error(
          `no volume plugin matched: simulated nodes cannot mount ${"plugin" in plan ? plan.plugin : plan.kind} volumes`,
        );
    }
  }

  async removePod(uid: string): Promise<void> {
    const directory = podDirectory(this.root, uid);
    if (this.disk.find(directory)) this.disk.remove(directory);
  }

  pods(): string[] {
    const pods = this.disk.find(podDirectory(this.root, ""));
    return pods instanceof Directory ? [...pods.entries.keys()] : [];
  }

  private ensure(path: string): string {
    if (!this.disk.find(path)) this.disk.mkdirAll(path);
    return path;
  }

  /**
   * Replaces the files instead of changing them, so that a subPath mount keeps its old content, as
   * on Linux.
   */
  private write(directory: string, files: ReadonlyMap<string, { data: Buffer }>): void {
    const { disk } = this;
    const dir = disk.mkdirAll(directory);
    for (const name of this.written.get(dir) ?? []) {
      if (disk.find(`${directory}/${name}`)) disk.remove(`${directory}/${name}`);
    }
    for (const [name, { data }] of files) {
      disk.put(`${directory}/${name}`, new File(data.toString()));
    }
    this.written.set(dir, [...files.keys()]);
  }
}
