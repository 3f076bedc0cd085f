import type { MainProcess } from "../cri/runtime.ts";
import type { Disk } from "../images/image-gc-manager.ts";
import type { Observations } from "./observe.ts";

export type DiskUnit = "bytes" | "inodes";

/** Measurements of the node for eviction and image garbage collection. */
export interface HostStats {
  /** Returns the eviction signals that can be measured. */
  observe(directories: { node: string; images?: string }): Promise<Observations>;
  /** Measures the file system that contains the path. */
  disk(path: string): Promise<Disk>;
  /** Returns the sizes of directories by path. Missing ones are omitted. */
  directorySizes(
    paths: readonly string[],
    options: { followLinks: boolean; unit: DiskUnit },
  ): Promise<Map<string, number>>;
  /** Reads the cgroup of a container's main process. */
  cgroup(main: MainProcess, containerId: string): Promise<{ processes?: number } | undefined>;
}
