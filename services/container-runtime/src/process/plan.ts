// Plans a container before its first process starts. `start.ts` executes the plan.

import { existsSync, readFileSync, realpathSync } from "node:fs";
import { dirname, posix } from "node:path";
import type { NonEmpty } from "@flotilla/base";
import { criErrors, getRootfsLayers, isNodeRootfs } from "@flotilla/cri";
import { locate, resolveIn } from "@flotilla/oci/stack.ts";
import {
  type ContainerConfig,
  type Device,
  type LinuxContainerSecurityContext,
  Mount,
  NamespaceMode,
  SecurityProfile_ProfileType,
} from "@flotilla/rpc/cri";
import { type BundlePlan, getBundlePath } from "./bundle.ts";
import { checkExecutable, resolveArgv, resolveEnv } from "./command.ts";
import {
  getHostname,
  isHostNetwork,
  type ProcessContext,
  pausePid,
  requireContainer,
  requireSandbox,
} from "./context.ts";
import { nodeDevices } from "./devices.ts";
import { type PlannedMount, planImageVolumes } from "./image-volumes.ts";
import { isPlain, planVolumes } from "./mounts.ts";
import { getShmDirectory } from "./shm.ts";
import {
  BUNDLE,
  needsNodev,
  type ProcessInput,
  type SharedNamespace,
  type Volume,
} from "./spec/input.ts";
import { containerSpec } from "./spec/spec.ts";
import type { ContainerRecord, SandboxState } from "./state.ts";
import { getIdRange } from "./user-namespace.ts";
import { containerUser } from "./users.ts";

/** The annotation in which our kubelet lists the checked paths of a container's mounts. */
const CHECKED_PATHS = "flotilla.dev/checked-paths";
/**
 * The maximum number of volumes that an image may declare. Each volume is mounted synchronously, so
 * a hostile image could block the runtime.
 */
const MAX_IMAGE_VOLUMES = 256;

export interface ContainerPlan {
  /** The container's state directory, without symlinks. */
  dir: string;
  process: ProcessInput;
  /**
   * What crun runs. Undefined for a plain container, which is a process of the node, as the
   * cluster's components are.
   */
  bundle: BundlePlan | undefined;
}

/**
 * Decides everything about a container that can be decided before its first process starts.
 * @param overlay whether the container gets the files of its image by overlayfs
 * @throws CriError
 */
export function planContainer(
  context: ProcessContext,
  record: ContainerRecord,
  sandbox: SandboxState,
  overlay: boolean,
): ContainerPlan {
  const { config, image } = record;
  const dir = realpathSync(context.containerStore.path(record.id));
  const args = resolveArgv(image, config);
  const process = planProcess(context, record, sandbox, args, config.tty);

  const plain = isPlain(record, isHostNetwork(sandbox));
  const mounted = plain ? [] : config.mounts.map(({ containerPath }) => containerPath);
  const { env, cwd } = process;
  checkExecutable(getRootfsLayers(image), args[0], env, cwd, mounted);
  if (plain) return { dir, process, bundle: undefined };

  rejectUnsupported(config);
  const ids = getIdRange(sandbox.config);
  if (ids && !overlay) {
    throw criErrors.unsupported(
      "pods with their own user namespace need overlayfs, which doesn't work here",
    );
  }

  const tree = getRootfsLayers(image);
  const { mounts, overlays } = planImageVolumes(
    dir,
    planMounts(context, config, sandbox),
    record.volumeImages,
  );
  const imageVolumes = declaredVolumes(record);
  const declared = imageVolumes.map((path) => declaredMount(tree, dir, path));
  const volumes = planVolumes(tree, [...mounts, ...declared], needsNodev({ ...process, ids }));
  const directories = [...imageVolumes, ...missingWorkdir(tree, cwd, volumes)];

  const namespaces = namespacesToJoin(context, sandbox, process.security);
  const spec = containerSpec({
    ...process,
    bundle: getBundlePath(dir),
    isNodeRootfs: isNodeRootfs(tree),
    joins: namespaces.map(({ kind }) => kind),
    ids,
    volumes,
    seccompFile: readSeccompFile(process.security),
  });
  const { inUserNamespace } = context.node;

  return {
    dir,
    process,
    bundle: {
      dir,
      spec,
      tree,
      overlay,
      overlays,
      directories,
      volumes,
      namespaces,
      ids,
      inUserNamespace,
    },
  };
}

/**
 * Returns the user, environment and privileges of a process in a container.
 * @throws CriError if the user doesn't exist
 */
export function planProcess(
  { node }: ProcessContext,
  { config, image }: ContainerRecord,
  sandbox: SandboxState,
  args: NonEmpty<string>,
  terminal: boolean,
): ProcessInput {
  const security = config.linux?.securityContext;
  const user = containerUser(image, security);
  const env = resolveEnv(
    image,
    { ...config, tty: config.tty || terminal },
    getHostname(sandbox),
    user.home,
  );
  return {
    node,
    security,
    args,
    env,
    user,
    terminal,
    cwd: posix.resolve("/", config.workingDir || image.workdir),
  };
}

/**
 * Returns the container's volumes, its devices, and the files that all containers of the pod share.
 */
function planMounts(
  context: ProcessContext,
  config: ContainerConfig,
  sandbox: SandboxState,
): PlannedMount[] {
  const checked = checkedPaths(config);
  const own = config.mounts.map((mount) => ({ ...mount, noSymlinks: checked.has(mount.hostPath) }));

  const isTaken = (path: string) =>
    own.some(
      ({ containerPath }) =>
        containerPath === path || (containerPath === "/dev" && dirname(path) === "/dev"),
    );
  const hasNodeIpc = config.linux?.securityContext?.namespaceOptions?.ipc === NamespaceMode.NODE;
  const readonly = config.linux?.securityContext?.readonlyRootfs ?? false;

  const defaults = [
    ...listDevices(config),
    ...["resolv.conf", "hostname"]
      .map((file) => ({
        containerPath: `/etc/${file}`,
        hostPath: context.sandboxStore.path(sandbox.id, file),
        readonly,
      }))
      .filter(({ hostPath }) => existsSync(hostPath)),
    {
      containerPath: "/dev/shm",
      hostPath: hasNodeIpc ? "/dev/shm" : getShmDirectory(context, sandbox),
    },
  ];

  const missing = defaults.filter(({ containerPath }) => !isTaken(containerPath));
  return [...own, ...missing.map((mount) => Mount.create(mount))];
}

/**
 * Returns the directories that the image declares as volumes (VOLUME in a Dockerfile), unless the
 * pod mounts something there.
 */
function declaredVolumes({ image, config }: ContainerRecord): string[] {
  const resolve = (path: string) => resolveIn(getRootfsLayers(image), path);
  const taken = config.mounts.map(({ containerPath }) => resolve(containerPath));
  const { volumes = [] } = image;
  if (volumes.length > MAX_IMAGE_VOLUMES) {
    throw criErrors.invalid(`the image declares more than ${MAX_IMAGE_VOLUMES} volumes`);
  }
  const paths = new Set(volumes.map(resolve));
  return [...paths].filter((path) => !taken.includes(path) && isInRootfs(path));
}

/** Returns whether a path is below the root, and not in one of the kernel's file systems. */
const isInRootfs = (path: string): boolean => !/^\/(proc|sys|dev)?(\/|$)/.test(path);

/**
 * Returns the working directory if it has to be created in the root file system. crun 0.17, as in
 * Ubuntu 22.04, doesn't do that.
 */
function missingWorkdir(
  tree: readonly string[],
  cwd: string,
  volumes: readonly Volume[],
): string[] {
  if (isNodeRootfs(tree)) return [];
  const path = resolveIn(tree, cwd);
  const isInVolume = volumes.some(({ at }) => `${path}/`.startsWith(`${at}/`));
  return isInRootfs(path) && !isInVolume && locate(tree, path) === undefined ? [path] : [];
}

/**
 * Plans the mount of a volume that the image declares. Such a volume starts with the image's files
 * and stays writable in a read-only root, so it is a second mount of that directory.
 */
function declaredMount(tree: readonly string[], dir: string, path: string): PlannedMount {
  const mount = Mount.create({
    containerPath: path,
    hostPath: `${getBundlePath(dir)}/${BUNDLE.rootfs}${path}`,
  });
  return { ...mount, backingPath: locate(tree, path) ?? dir, noSymlinks: true };
}

function readSeccompFile(security: LinuxContainerSecurityContext | undefined): string {
  if (
    security?.privileged ||
    security?.seccomp?.profileType !== SecurityProfile_ProfileType.Localhost
  ) {
    return "";
  }
  const path = security.seccomp.localhostRef;
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    throw criErrors.invalid(`cannot load seccomp profile "${path}": ${(error as Error).message}`);
  }
}

/** Returns the container's devices. A privileged container gets all of the node's. */
function listDevices({
  devices,
  linux,
}: ContainerConfig): Pick<Device, "containerPath" | "hostPath">[] {
  return linux?.securityContext?.privileged ? [...devices, ...nodeDevices()] : devices;
}

/**
 * Rejects settings that Docker supports but the process runtime doesn't.
 * @throws CriError if the container requests a Localhost AppArmor profile
 */
function rejectUnsupported({ linux }: ContainerConfig): void {
  const { apparmor } = linux?.securityContext ?? {};
  const reject = (what: string) => {
    throw criErrors.unsupported(`the process runtime has no ${what}`);
  };
  if (apparmor?.profileType === SecurityProfile_ProfileType.Localhost) {
    reject(`AppArmor profiles, such as ${apparmor.localhostRef}`);
  }
}

/**
 * Returns the paths of subPaths. The kubelet has made sure that no link in them leads out of their
 * volume.
 */
function checkedPaths({ annotations }: ContainerConfig): ReadonlySet<string> {
  const text = annotations[CHECKED_PATHS];
  return new Set(text ? (JSON.parse(text) as string[]) : []);
}

/**
 * Returns the namespaces that a container joins: its pod's namespaces, and the pid namespace of the
 * pod or of another container if it shares processes with them.
 */
function namespacesToJoin(
  context: ProcessContext,
  sandbox: SandboxState,
  security: LinuxContainerSecurityContext | undefined,
): BundlePlan["namespaces"] {
  const { pid: pidMode, ipc: ipcMode, targetId = "" } = security?.namespaceOptions ?? {};
  const kinds: SharedNamespace[] = isHostNetwork(sandbox) ? [] : ["net", "uts"];
  if (sandbox.pause && ipcMode !== NamespaceMode.NODE) kinds.push("ipc");
  if (sandbox.pause && pidMode === NamespaceMode.POD) kinds.push("pid");
  if (getIdRange(sandbox.config)) kinds.push("user");
  const of = (kind: SharedNamespace, pid: number) => ({ kind, path: `/proc/${pid}/ns/${kind}` });
  const join = kinds.map((kind) => of(kind, pausePid(sandbox)));
  if (pidMode === NamespaceMode.TARGET) {
    const target = requireContainer(context, targetId);
    context.hostAccess?.checkEntry(requireSandbox(context, target.sandboxId).config, target);
    const { phase } = target;
    if (phase.kind !== "running") {
      throw criErrors.failed(
        "failed to create task for container",
        `target container ${targetId} does not run`,
      );
    }
    join.push(of("pid", phase.main.pid));
  }
  return join;
}
