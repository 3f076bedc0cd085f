import { closeSync, existsSync, lstatSync, mkdirSync, renameSync, rmdirSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { type Clock, type Logger, Mutex } from "@flotilla/base";
import { UsageError } from "@flotilla/control/errors.ts";
import { createImage, mkfs, VOLUME_IMAGE } from "@flotilla/linux/disk-image.ts";
import { cloneTree } from "@flotilla/linux/mounts.ts";
import { removeTree } from "@flotilla/process";
import { CommandError, run } from "@flotilla/process/command.ts";
import { encodePath, readNames } from "@flotilla/process/raw-paths.ts";
import {
  FileSelection,
  type FindChangedFileRequest,
  NodeStatus_Power,
  PodScope,
  PowerRequest_Action,
  type ReplaceFilesRequest,
  type ReplacePodsRequest,
  type SaveFilesRequest,
  type StageFilesRequest,
} from "@flotilla/rpc/node";
import {
  createDocker,
  makeNodeDirectory,
  removeCgroups,
  removeContainers,
  unmountForRemoval,
} from "@flotilla/supervisor";
import type { Node } from "../node/node.ts";
import { findChangedFile } from "./compare.ts";
import { killPods, listLogs } from "./pods.ts";
import { selectPaths } from "./selection.ts";
import { flushUserMounts } from "./user-mounts.ts";

/**
 * Runs a script in its own mount and PID namespaces, so that its mounts and processes disappear
 * when it or the agent is killed.
 */
const ISOLATED = [
  "setpriv",
  "--pdeathsig=KILL",
  "unshare",
  "--mount",
  "--propagation=slave",
  "--pid",
  "--fork",
  "--kill-child",
  "sh",
  "-ec",
];
const COPY = "cp --archive --reflink=auto";
/**
 * The command prefix that passes paths to a command. Paths come from stdin, because arguments from
 * Node.js are always UTF-8. One `cp` should get all of them, to preserve hard links.
 */
const XARGS = ["xargs", "--null", "--no-run-if-empty", "--max-chars=1000000"];
/**
 * The script that copies the paths on stdin from the directory $1 to $2. A bind mount that isn't
 * recursive hides what is mounted in the directory: Secrets, claims, NFS shares and subPaths.
 */
const COPY_PATHS = `mount -n --bind "$1" "$1"; cd "$1"; ${XARGS.join(" ")} ${COPY} --parents --target-directory="$2" --`;
const MOUNT = "mount -n -t ext4 -o loop,noatime,noinit_itable";
/**
 * The script that mounts the volume image $1 at $2, and copies its files to $3. If a pod has the
 * image mounted, this is the same file system, with the writes that are still cached. It may be
 * read-only.
 */
const COPY_FROM_IMAGE = `${MOUNT} "$1" "$2" 2>/dev/null || ${MOUNT},ro "$1" "$2"; ${COPY} --no-target-directory "$2" "$3"`;
/**
 * The script that lets files use the blocks that ext4 reserves for its metadata, unless /sys is
 * read-only. The files of a full volume may need a few more blocks in a new file system.
 */
const USE_RESERVE = `(echo 0 >"/sys/fs/ext4/$(basename "$(findmnt -no SOURCE "$2")")/reserved_clusters") 2>/dev/null || true`;
const COPY_TO_IMAGE = `${MOUNT} "$1" "$2"; ${USE_RESERVE}; rmdir "$2/lost+found"; ${COPY} --no-target-directory "$3" "$2"; sync --file-system "$2"`;

/**
 * The command that deletes paths. For the thousands of files of a node, Node.js's asynchronous `rm`
 * takes many times as long.
 */
const REMOVE = ["rm", "-rf", "--"];
/**
 * The command that clears the attributes which prevent deletion. Not even root can delete a file
 * that is immutable or append-only, or is in such a directory.
 */
const ALLOW_REMOVAL = ["chattr", "-f", "-ia"];

/** Returns a command that runs this one on the paths from stdin, and is killed with the agent. */
function forEachPath(command: readonly string[]): string[] {
  const tied = ["setpriv", "--pdeathsig=KILL"];
  return [...tied, ...XARGS, ...tied, ...command];
}

/**
 * The script that deletes the pods' bridge and host port rules, if they exist. The node's pod CIDR
 * may change, and otherwise only the CNI plugins remove those rules.
 */
const RESET_POD_NETWORK = `ip link delete cni0
for tool in iptables ip6tables; do $tool -w -t nat -F CNI-HOSTPORT-DNAT; done
exit 0`;

/** Copies a node's files to a snapshot and back. node.proto describes the methods. */
export class NodeFiles {
  private readonly node: Node;
  private readonly deps: { clock: Clock; log: Logger };
  /**
   * Serializes all operations on the files. A new flotillad may call while a call of a killed one
   * is still running.
   */
  private readonly mutex = new Mutex();

  constructor(node: Node, deps: { clock: Clock; log: Logger }) {
    this.node = node;
    this.deps = deps;
  }

  save(request: SaveFilesRequest, signal: AbortSignal): Promise<void> {
    const { destination, files = FileSelection.create(), volumes, requiredDirectories } = request;
    return this.exclusively(async (root) => {
      await flushUserMounts(this.node, requiredDirectories, signal);

      const exclude = [...files.exclude, ...volumes.map(({ directory }) => directory)];
      await copyPaths(root, { ...files, exclude }, destination, signal);
      for (const { directory } of volumes) {
        const image = join(root, directory, VOLUME_IMAGE);
        if (!existsSync(image)) continue; // no pod has used the volume yet
        makeNodeDirectory(destination, join(destination, directory));
        await runScript(
          COPY_FROM_IMAGE,
          [image, join(root, directory), join(destination, directory)],
          signal,
        );
      }
    });
  }

  stage(
    { source, volumes, files = FileSelection.create() }: StageFilesRequest,
    signal: AbortSignal,
  ): Promise<void> {
    return this.exclusively(async () => {
      const { staging } = this.node.paths;
      await removeTree(staging);
      if (!source) return;

      const exclude = [...files.exclude, ...volumes.map(({ directory }) => directory)];
      await copyPaths(source, { ...files, exclude }, staging, signal);

      for (const { directory, sizeBytes } of volumes.filter((volume) =>
        existsSync(join(source, volume.directory)),
      )) {
        makeNodeDirectory(staging, join(staging, directory));
        await createImage(join(staging, directory, VOLUME_IMAGE), sizeBytes, async (file) => {
          await mkfs((command, args) => run([command, ...args]), file);
          await runScript(
            COPY_TO_IMAGE,
            [file, join(staging, directory), join(source, directory)],
            signal,
          );
        });
      }

      // A full disk must be noticed before the node's own files are deleted.
      await run(["sync", "--file-system", staging]);
    });
  }

  replace({ files = FileSelection.create(), onlyDelete }: ReplaceFilesRequest): Promise<void> {
    return this.exclusively(async (root) => {
      const { deps } = this;
      const { config, paths, power } = this.node;
      await this.checkStaged(onlyDelete);
      if (power.state !== NodeStatus_Power.OFF) await power.perform(PowerRequest_Action.CUT);
      if (config.docker) {
        await removeContainers(
          { ...deps, docker: createDocker(config.docker.endpoint) },
          config.docker.labels,
        );
      }
      await Promise.all([unmountForRemoval(root, deps.log), run(["sh", "-c", RESET_POD_NETWORK])]);
      if (config.cgroup) await removeCgroups(deps.clock, config.cgroup.name);
      await replaceWithStaged(root, paths.staging, files);
      await run(["sync", "--file-system", root]);
    });
  }

  findChanged({ source, files = FileSelection.create() }: FindChangedFileRequest): Promise<string> {
    return this.exclusively(async (root) => findChangedFile(root, source, files) ?? "");
  }

  replacePods(request: ReplacePodsRequest): Promise<void> {
    const { scope = PodScope.create(), directories, stopKubelet, onlyDelete } = request;
    return this.exclusively(async (root) => {
      const { node } = this;
      await this.checkStaged(onlyDelete);
      if (stopKubelet) await node.services.find("kubelet")?.stop(0);
      await killPods(node, scope);

      // A process that is still dying only has the old files, which are unlinked.
      const files = { exclude: ["*"], include: [...directories, ...listLogs(root, scope)] };
      await unmountForRemoval(root, this.deps.log, selectPaths(root, files));

      // The kubelet's directory is a mount of its own, into which nothing could be renamed.
      const tree = cloneTree(root);
      const view = `/proc/self/fd/${tree}`;
      const staging = join(view, relative(root, node.paths.staging));
      await replaceWithStaged(view, staging, files).finally(() => closeSync(tree));
      await run(["sync", "--file-system", root]);
    });
  }

  private async checkStaged(onlyDelete: boolean): Promise<void> {
    const { config, paths } = this.node;
    if (onlyDelete) {
      await removeTree(paths.staging);
    } else if (!existsSync(paths.staging)) {
      throw new UsageError(`the files that were staged on ${config.name} are gone`);
    }
  }

  private exclusively<T>(action: (root: string) => Promise<T>): Promise<T> {
    const { sandbox, config, paths } = this.node;
    if (!sandbox.isDedicated) {
      throw new UsageError(`${config.name} is a separate host, whose files a snapshot can't have`);
    }
    return this.mutex.runExclusive(() => action(paths.root));
  }
}

/** Deletes the selected files in `root`, and moves those in its subdirectory `staging` there. */
export async function replaceWithStaged(
  root: string,
  staging: string,
  files: FileSelection,
): Promise<void> {
  mkdirSync(staging, { recursive: true });
  const exclude = [...files.exclude, staging.slice(root.length + 1)];
  const paths = selectPaths(root, { ...files, exclude });
  const runOn = (command: string[], operands: readonly string[]) =>
    run(forEachPath(command), { cwd: root, stdin: encodePath(operands.join("\0")) });

  try {
    await runOn(REMOVE, paths);
  } catch {
    // chattr(1) fails for whatever isn't a file or a directory. The second attempt has the error.
    await Promise.allSettled([
      runOn([...ALLOW_REMOVAL, "--"], [...new Set(paths.map(dirname))]),
      runOn([...ALLOW_REMOVAL, "-R", "--"], paths),
    ]);
    await runOn(REMOVE, paths);
  }
  moveEntries(staging, root);
}

async function copyPaths(
  root: string,
  selection: FileSelection,
  target: string,
  signal: AbortSignal,
): Promise<void> {
  mkdirSync(target, { recursive: true });
  const paths = selectPaths(root, selection);
  if (paths.length > 0) {
    await runScript(COPY_PATHS, [root, target], signal, encodePath(paths.join("\0")));
  }
}

/**
 * Runs a shell script in its own mount and PID namespaces.
 * @throws Error with the first line that the script has printed
 */
async function runScript(
  script: string,
  args: readonly string[],
  signal: AbortSignal,
  stdin?: Buffer,
): Promise<void> {
  await run([...ISOLATED, script, "sh", ...args], { signal, stdin }).catch((error) => {
    if (!(error instanceof CommandError) || !error.printed) throw error;
    throw new Error(error.printed.split("\n")[0], { cause: error });
  });
}

/**
 * Moves all entries of a directory, and removes it. Directories that exist in the target stay,
 * because they may be mounted elsewhere.
 */
function moveEntries(source: string, target: string): void {
  const isDirectory = (path: string) =>
    lstatSync(encodePath(path), { throwIfNoEntry: false })?.isDirectory();
  for (const name of readNames(source)) {
    const from = join(source, name);
    const to = join(target, name);
    if (isDirectory(from) && isDirectory(to)) {
      moveEntries(from, to);
    } else {
      renameSync(encodePath(from), encodePath(to));
    }
  }
  rmdirSync(encodePath(source));
}
