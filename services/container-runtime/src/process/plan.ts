// Plans a container before its first process starts. `start.ts` executes the plan.

import { existsSync, realpathSync, statSync } from "node:fs";
import type { NonEmpty } from "@flotilla/base";
import { criErrors, rootfsLayersOf, tool } from "@flotilla/cri";
import { execute } from "@flotilla/linux/launcher/execute.ts";
import type { Step } from "@flotilla/linux/launcher/program.ts";
import { hasOtherUsers, inUserNamespace } from "@flotilla/process/proc.ts";
import { type ContainerConfig, type Device, Mount, MountPropagation, NamespaceMode, SecurityProfile_ProfileType } from "@flotilla/rpc/cri";
import { checkExecutable, resolveArgv, resolveEnv } from "./command.ts";
import { confinementOf } from "./confinement.ts";
import { isHostNetwork, type ProcessContext, pausePid, requireContainer } from "./context.ts";
import { nodeDevices } from "./devices.ts";
import { IdMappedMounts, withIdMapping } from "./idmapped-mounts.ts";
import { planImageVolumes } from "./image-volumes.ts";
import type { LaunchPlan } from "./launch-script.ts";
import { isPlain, planRoot } from "./mounts.ts";
import { makeRoot } from "./root-steps.ts";
import type { ContainerRecord, SandboxState } from "./state.ts";
import { becomePodUser, becomeUser, closeOpened, closeReport, confine, setNoNewPrivileges, unshareMounts } from "./steps.ts";
import { type IdRange, openUserNamespace, toNodeId } from "./user-namespace.ts";
import type { User } from "./users.ts";

const UPPER_BYTES_MAX = 512 * 1024 * 1024;
/** Processes report to the runtime on this file descriptor. */
export const REPORT_DESCRIPTOR = 3;
/** Our kubelet lists the checked paths of a container's mounts here. */
const CHECKED_PATHS = "flotilla.dev/checked-paths";

export interface PlanInput {
  record: ContainerRecord;
  sandbox: SandboxState;
  user: User;
  /** The ID mapping, if the pod has a user namespace. */
  ids: IdRange | undefined;
  /** Whether the container gets the files of its image by overlayfs. */
  overlay: boolean;
}

export interface ContainerPlan {
  /** The command and its arguments. */
  argv: NonEmpty<string>;
  /** What the shell scripts before the command do. */
  launch: LaunchPlan;
  /** The system calls between them and the command. */
  steps: Step[];
}

/** Decides everything about a container that can be decided before its first process starts. @throws CriError */
export function planContainer(context: ProcessContext, input: PlanInput): ContainerPlan {
  const { record, sandbox, user } = input;
  const { config, image } = record;
  const hostNetwork = isHostNetwork(sandbox);
  const argv = resolveArgv(image, config);
  const env = resolveEnv(image, config, hostNetwork ? "" : sandbox.config.hostname, user.home);
  const plain = isPlain(record, hostNetwork);
  const mounts = plain ? [] : mountsOf(context, config, sandbox);
  const launch = planLaunch(context, input, plain);
  const paths = mounts.map(({ containerPath }) => containerPath);
  checkExecutable(rootfsLayersOf(image), argv[0], env, launch.workdir, paths);
  if (!plain) rejectUnsupported(config);
  const setup = plain
    ? plainUser(user, config.linux?.securityContext?.noNewPrivs ?? false)
    : isolate(input, mounts, launch, context.pidNamespace !== "");
  return { argv, launch, steps: [closeReport(REPORT_DESCRIPTOR), ...setup, ...execute(argv[0], env["PATH"] ?? "", env)] };
}

/** @param plain whether the container runs in the node's namespaces and file system */
function planLaunch(context: ProcessContext, { record, sandbox }: PlanInput, plain: boolean): LaunchPlan {
  const { config, image, cgroups } = record;
  const options = config.linux?.securityContext?.namespaceOptions;
  const pidMode = options?.pid ?? NamespaceMode.CONTAINER;
  const join = namespacesToJoin(context, sandbox, pidMode, options?.targetId ?? "");
  return {
    dir: realpathSync(context.containerStore.path(record.id)),
    runtimePidFile: `${context.rootDir}/pid`,
    tools: {
      unshare: tool("unshare"),
      nsenter: tool("nsenter"),
      script: config.tty ? tool("script") : "",
    },
    cgroups,
    oom_score_adj: config.linux?.resources?.oomScoreAdj ?? 0,
    tty: config.tty,
    workdir: config.workingDir || image.workdir || "/",
    plain,
    nodePidNamespace: context.pidNamespace,
    join: join.filter(({ kind }) => kind !== "ipc" || options?.ipc !== NamespaceMode.NODE),
    ownPidNamespace: !plain && pidMode === NamespaceMode.CONTAINER,
  };
}

/**
 * Returns the steps that enter the container's rootfs and drop privileges.
 * @param hasNodePidNamespace whether the node has its own PID namespace, which /proc has to show
 */
function isolate(input: PlanInput, mounts: readonly Mount[], launch: LaunchPlan, hasNodePidNamespace: boolean): Step[] {
  const { record, sandbox, user, ids, overlay } = input;
  const security = record.config.linux?.securityContext;
  const { dir, workdir, join, ownPidNamespace } = launch;
  const files = new IdMappedMounts(dir);
  const checked = checkedPaths(record.config);
  const withChecks = mounts.map((mount) => ({ ...mount, noSymlinks: checked.has(mount.hostPath) }));
  const joins = (kind: LaunchPlan["join"][number]["kind"]) => join.some((namespace) => namespace.kind === kind);
  const root = planRoot({
    ...withIdMapping(planImageVolumes(dir, withChecks, record.volumeImages ?? {}), ids && files),
    dir,
    workdir,
    overlay,
    ids,
    tree: rootfsLayersOf(record.image),
    readonly: security?.readonlyRootfs ?? false,
    ownProc: ownPidNamespace || hasNodePidNamespace || joins("pid"),
    upper_bytes_max: UPPER_BYTES_MAX,
    inUserNamespace: inUserNamespace(),
    hasOtherUsers: hasOtherUsers(),
    privileged: security?.privileged ?? false,
    cgroups: record.cgroups,
    hostNetwork: isHostNetwork(sandbox),
    hostIpc: !joins("ipc"),
  });
  const lower = ids ? root.lower.map((layer) => files.show(layer)) : root.lower;
  const rootSteps = makeRoot(
    { ...root, lower },
    {
      dir,
      followsMounts: mounts.some((m) => m.propagation === MountPropagation.PROPAGATION_HOST_TO_CONTAINER),
      owner: toNodeId(ids, 0),
      first: ids ? files.steps() : [],
      masked: existing(security?.maskedPaths),
      readonly: existing(security?.readonlyPaths).map(({ path }) => path),
    },
  );
  const terminalOwner = launch.tty ? toNodeId(ids, user.uid) : undefined;
  const enter = ids ? [...openUserNamespace(pausePid(sandbox)), ...rootSteps, ...becomePodUser(terminalOwner), unshareMounts()] : rootSteps;
  return [...enter, ...closeOpened(enter), ...confine(confinementOf(record, user, launch.tty))];
}

/** Filters the paths to those that exist on this node. */
function existing(paths: readonly string[] = []): { path: string; isDirectory: boolean }[] {
  return paths.flatMap((path) => {
    const found = statSync(path, { throwIfNoEntry: false });
    return found ? [{ path, isDirectory: found.isDirectory() }] : [];
  });
}

/** Returns the container's volumes, its devices, and the pod's own files below /etc. */
function mountsOf(context: ProcessContext, config: ContainerConfig, sandbox: SandboxState): Mount[] {
  const mounts = [...config.mounts, ...devicesOf(config).map(deviceMount)];
  return withPodFiles(mounts, (file) => context.sandboxStore.path(sandbox.id, file));
}

/** Adds the pod's own files below /etc, unless the container already has a mount there. Docker and containerd provide them, too. */
function withPodFiles(mounts: Mount[], sandboxPath: (file: string) => string): Mount[] {
  const files = ["resolv.conf", "hostname"].map((file) => ({ containerPath: `/etc/${file}`, hostPath: sandboxPath(file) }));
  const missing = files.filter(
    ({ containerPath, hostPath }) => existsSync(hostPath) && !mounts.some((m) => m.containerPath === containerPath),
  );
  return [...mounts, ...missing.map((file) => Mount.create(file))];
}

/** Returns a mount that binds a device file. The file's own permissions apply. */
function deviceMount({ containerPath, hostPath }: Pick<Device, "containerPath" | "hostPath">): Mount {
  return Mount.create({ containerPath, hostPath });
}

/** Returns the container's devices. A privileged container gets all of the node's. */
function devicesOf({ devices, linux }: ContainerConfig): Pick<Device, "containerPath" | "hostPath">[] {
  return linux?.securityContext?.privileged ? [...devices, ...nodeDevices()] : devices;
}

/** Rejects settings that Docker supports but the process runtime doesn't. @throws CriError */
function rejectUnsupported({ linux }: ContainerConfig): void {
  const { apparmor } = linux?.securityContext ?? {};
  const reject = (what: string) => {
    throw criErrors.unsupported(`the process runtime has no ${what}`);
  };
  if (apparmor?.profileType === SecurityProfile_ProfileType.Localhost) reject(`AppArmor profiles, such as ${apparmor.localhostRef}`);
}

/** A container on the node's file system only switches its user, if the pod specifies one. */
function plainUser(user: User, noNewPrivileges: boolean): Step[] {
  return [...(user.uid === 0 && !noNewPrivileges ? [] : becomeUser(user)), ...(noNewPrivileges ? [setNoNewPrivileges] : [])];
}

/** Returns the paths of subPaths. The kubelet has made sure that no link in them leads out of their volume. */
function checkedPaths({ annotations }: ContainerConfig): ReadonlySet<string> {
  const text = annotations[CHECKED_PATHS];
  return new Set(text ? (JSON.parse(text) as string[]) : []);
}

/**
 * Returns the namespaces that a container joins: those of its pod, and the pid namespace of the pod or of another container if it
 * shares processes with them.
 */
function namespacesToJoin(context: ProcessContext, sandbox: SandboxState, pidMode: NamespaceMode, targetId: string): LaunchPlan["join"] {
  const of = (kind: LaunchPlan["join"][number]["kind"], pid: number) => ({ kind, path: `/proc/${pid}/ns/${kind}` });
  const { pause } = sandbox;
  const join = pause ? [of("net", pause.pid), of("uts", pause.pid), of("ipc", pause.pid)] : [];
  if (pidMode === NamespaceMode.POD && pause) join.push(of("pid", pause.pid));
  if (pidMode === NamespaceMode.TARGET) {
    const { phase } = requireContainer(context, targetId);
    if (phase.kind !== "running")
      throw criErrors.failed("failed to create task for container", `target container ${targetId} does not run`);
    join.push(of("pid", phase.main.pid));
  }
  return join;
}
