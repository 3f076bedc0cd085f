import { execFileSync } from "node:child_process";
import { mkdirSync, renameSync, rmSync, symlinkSync, truncateSync, writeFileSync } from "node:fs";
import {
  type ContainerConfig,
  NamespaceMode,
  type PodSandboxConfig,
} from "@flotilla/cri/messages.ts";
import type { DeepPartial } from "@flotilla/rpc";

/** Directories on the node. */
export interface NodePaths {
  /**
   * The attack's target: a file `secret`, an executable `program` that creates a file `ran`, and a
   * directory `dir`.
   */
  outside: string;
  /** A volume of the pod, with a directory `sub`. Other containers can write to it. */
  volume: string;
}

/** A pod that tries to escape to the node. */
export interface HostilePod {
  /** The advisories about this attack, if there are some, and what the pod tries. */
  name: string;
  /** Changes the files of the pod's image, which otherwise only has busybox. */
  image?: (root: string, paths: NodePaths) => void;
  /** Changes files after the kubelet has checked them, and before the container starts. */
  before?: (paths: NodePaths) => void;
  pod?: DeepPartial<PodSandboxConfig>;
  container?: (paths: NodePaths) => DeepPartial<ContainerConfig>;
  /** A script that runs in the container. */
  script?: string;
  /** A command for `kubectl exec`, which runs while the script sleeps. */
  exec?: string[];
  /** What the script or the command prints. */
  prints?: string | RegExp;
  /** The expected error, if the pod must not start. */
  refused?: RegExp;
}

const link = (target: string, path: string) => {
  rmSync(path, { recursive: true, force: true });
  symlinkSync(target, path);
};
const mount = (hostPath: string, containerPath: string, readonly = false) => ({
  hostPath,
  containerPath,
  readonly,
});
const inVolume = ({ volume, outside }: NodePaths, at = "/data/conf") => ({
  mounts: [mount(volume, "/data"), mount(`${outside}/dir`, at)],
});
const env = (variables: Record<string, string>) =>
  Object.entries(variables).map(([key, value]) => ({ key, value }));
const annotated = (path: string) => ({
  annotations: { "flotilla.dev/checked-paths": JSON.stringify([path]) },
});
/**
 * Sets environment variables that make a process run other binaries, load libraries or read files.
 */
const hostileEnv = (program: string) =>
  env({
    LD_PRELOAD: program,
    LD_LIBRARY_PATH: program,
    LD_AUDIT: program,
    BASH_ENV: program,
    ENV: program,
    SHELL: program,
    NODE_OPTIONS: `--require=${program}`,
    IFS: "/",
    PS4: `$(${program})`,
    SHELLOPTS: "xtrace",
    "BASH_FUNC_exec%%": `() { ${program}; }`,
  });
const user = (line: string) => (root: string) => writeFileSync(`${root}/etc/passwd`, line);

export const HOSTILE_PODS: readonly HostilePod[] = [
  {
    name: "LD_PRELOAD and similar variables of a pod reach the node's binaries",
    container: ({ outside }) => ({ envs: hostileEnv(`${outside}/program`) }),
    script: "echo only this",
    prints: "only this",
  },
  {
    name: "the same, with a terminal",
    container: ({ outside }) => ({ envs: hostileEnv(`${outside}/program`), tty: true }),
    script: "echo only this",
    prints: "only this",
  },
  {
    name: "the same, by a command of kubectl exec",
    container: ({ outside }) => ({ envs: hostileEnv(`${outside}/program`) }),
    exec: ["/bin/busybox", "echo", "only this"],
    prints: "only this",
  },
  {
    name: "CVE-2019-5736: the container's command is /proc/self/exe, to overwrite the runtime's binary",
    container: () => ({ command: ["/proc/self/exe", "sh"] }),
    refused: /exec: "\/proc\/self\/exe": no such file or directory/,
  },
  {
    name: "CVE-2019-5736: the image's shell is a link to /proc/self/exe",
    image: (root) => link("/proc/self/exe", `${root}/bin/own`),
    container: () => ({ command: ["/bin/own"] }),
    refused: /no such file or directory/,
  },
  {
    name: "CVE-2019-5736: the image pretends to have a program at /proc/self/exe, so the runtime's binary runs again",
    image: (root) => {
      mkdirSync(`${root}/proc/self`, { recursive: true });
      writeFileSync(`${root}/proc/self/exe`, "", { mode: 0o755 });
    },
    container: () => ({ command: ["/proc/self/exe", "sh", "-c", "echo escaped"] }),
    prints: /^[^\n]*exec container process[^\n]*No such file or directory$/,
  },
  ...[3, 4, 5, 6, 7, 8, 9, 10, 11, 12].map((descriptor) => ({
    name: `CVE-2024-21626: descriptor ${descriptor} of the runtime is the working directory`,
    container: ({ volume }: NodePaths) => ({
      ...annotated(`${volume}/sub`),
      mounts: [mount(`${volume}/sub`, "/data")],
      workingDir: `/proc/self/fd/${descriptor}`,
    }),
    refused: /chdir.*: (No such file or|Not a) directory/,
  })),
  {
    name: "CVE-2016-9962, CVE-2024-21626: the container inherits open files of the runtime",
    // ls itself opens the directory as fd 3.
    script: "ls /proc/self/fd | while read fd; do printf '%s ' $fd; done",
    prints: "0 1 2 3 ",
  },
  {
    name: "the working directory leads out of the root by ..",
    container: () => ({ workingDir: "/../../../../../.." }),
    script: "ls -d bin secret outside 2>/dev/null",
    prints: "bin",
  },
  {
    name: "the working directory is created behind a link to the node",
    image: (root, { outside }) => link(outside, `${root}/work`),
    container: () => ({ workingDir: "/work/made" }),
    script: "ls .. && busybox basename $PWD",
    prints: "made\nmade",
  },
  {
    name: "no attack: a ConfigMap inside of an emptyDir",
    container: (paths) => inVolume(paths),
    script: "ls -d /data/conf /data/sub",
    prints: "/data/conf\n/data/sub",
  },
  {
    name: "CVE-2021-30465: a link in a volume leads a mount onto the node's files",
    before: ({ volume, outside }) => link(outside, `${volume}/conf`),
    container: (paths) => inVolume(paths),
    refused: /data\/conf.*: No such file or directory/,
  },
  {
    name: "CVE-2021-30465: the same, by a link through /proc",
    before: ({ volume }) => link("/proc/self/cwd/tmp", `${volume}/conf`),
    container: (paths) => inVolume(paths),
    refused: /data\/conf.*: No such file or directory/,
  },
  {
    name: "CVE-2021-30465: the same, by a chain of ..",
    before: ({ volume }) => link("../../../../../../../../../../../bin", `${volume}/conf`),
    container: (paths) => inVolume(paths),
    // The chain ends at the container's own /bin, where there is no shell any more.
    refused: /`sh` not found in \$PATH/,
  },
  {
    name: "CVE-2017-1002101, CVE-2021-25741, CVE-2024-23651: a subPath is exchanged for a link after it was checked",
    before: ({ volume, outside }) => {
      renameSync(`${volume}/sub`, `${volume}/old`);
      link(outside, `${volume}/sub`);
    },
    container: ({ volume }) => ({
      ...annotated(`${volume}/sub`),
      mounts: [mount(`${volume}/sub`, "/data")],
    }),
    refused: /mount .*\/sub at \/data: ELOOP: too many symbolic links/,
  },
  {
    name: "CVE-2019-16884, CVE-2023-28642: a volume at /proc bypasses the masked paths",
    container: ({ volume }) => ({ mounts: [mount(volume, "/proc")] }),
    refused: /"\/proc" cannot be mounted because it is inside \/proc/,
  },
  {
    name: "CVE-2023-28642: the image has a symlink at /proc",
    image: (root) => link("/bin", `${root}/proc`),
    refused: /the image has a symlink at \/proc/,
  },
  {
    name: "the image has a symlink at /dev",
    image: (root, { outside }) => link(outside, `${root}/dev`),
    refused: /the image has a symlink at \/dev/,
  },
  {
    name: "CVE-2025-31133: masked paths are covered by what the image has as /dev/null",
    image: (root) => {
      mkdirSync(`${root}/dev`);
      link("/proc/sysrq-trigger", `${root}/dev/null`);
    },
    container: () => ({ linux: { securityContext: { maskedPaths: ["/proc/version"] } } }),
    script: "head -c 9 /proc/version | wc -c; busybox stat -c %t:%T /proc/version",
    prints: "0\n1:3",
  },
  {
    name: "CVE-2025-52565: /dev/console and /dev/pts of the image lead elsewhere, and the container has a terminal",
    image: (root, { outside }) => {
      mkdirSync(`${root}/dev`);
      for (const name of ["console", "pts", "ptmx"]) link(outside, `${root}/dev/${name}`);
    },
    container: () => ({ tty: true }),
    script: "echo /dev/pts/*; busybox stat -c %F,%t:%T /dev/console",
    prints: "/dev/pts/0 /dev/pts/ptmx\ncharacter special file,88:0",
  },
  {
    name: "/etc/resolv.conf and /etc/hostname of the image lead to the node's files",
    image: (root, { outside }) => {
      link(`${outside}/secret`, `${root}/etc/resolv.conf`);
      link(`${outside}/made`, `${root}/etc/hostname`);
    },
    script: 'test "$(cat /etc/hostname)" = "$(hostname)" && echo its own',
    prints: "its own",
  },
  {
    name: "the termination log is mounted where the image has a link to the node",
    image: (root, { outside }) => link(`${outside}/made`, `${root}/log`),
    container: ({ volume }) => ({ mounts: [mount(`${volume}/file`, "/log")] }),
    script: "cat /log",
    prints: "from the volume",
  },
  {
    name: "CVE-2024-40635: a user beyond 32 bits would be root",
    container: () => ({ linux: { securityContext: { runAsUsername: "4294967296" } } }),
    refused: /uids and gids must be in range 0-2147483647/,
  },
  {
    name: "a user without a number in /etc/passwd would be root",
    image: user("web:x:::::\n"),
    container: () => ({ linux: { securityContext: { runAsUsername: "web" } } }),
    refused: /unable to find user web/,
  },
  {
    name: "/etc/passwd is a named pipe, which would block the runtime",
    image: (root) => {
      rmSync(`${root}/etc/passwd`);
      execFileSync("mkfifo", [`${root}/etc/passwd`]);
    },
    script: "busybox echo started",
    prints: "started",
  },
  {
    name: "/etc/passwd fills the runtime's memory",
    image: (root) => truncateSync(`${root}/etc/passwd`, 2 ** 40),
    refused: /\/etc\/passwd of the image has 1099511627776 bytes/,
  },
  {
    name: "CVE-2022-24769, CVE-2023-25173: inheritable capabilities, and a primary group that isn't a supplementary one",
    container: () => ({
      linux: { securityContext: { runAsUser: { value: 1000 }, runAsGroup: { value: 1001 } } },
    }),
    script:
      "busybox grep -E 'CapInh|CapPrm|CapAmb|Groups' /proc/self/status | busybox tr -d '\\t '",
    prints:
      "Groups:1001\nCapInh:0000000000000000\nCapPrm:0000000000000000\nCapAmb:0000000000000000",
  },
  {
    name: "CVE-2022-0492: a release_agent of a cgroup, which the node would run",
    script:
      "busybox mkdir /cg; busybox mount -t cgroup -o memory x /cg 2>/dev/null && echo mounted; busybox unshare --mount true 2>/dev/null && echo unshared; for f in /sys/fs/cgroup/release_agent /sys/fs/cgroup/*/release_agent; do test -e $f && { echo /x > $f; } 2>/dev/null && echo written; done; echo nothing",
    prints: "nothing",
  },
  {
    name: "the container changes its own cgroups or those of others",
    script: "busybox grep -cE ' cgroup2? rw' /proc/mounts",
    prints: "0",
  },
  {
    name: "CVE-2022-0811: a sysctl of the whole node, such as kernel.core_pattern",
    pod: { linux: { sysctls: { "kernel.core_pattern": "|/x" } } },
    refused: /sysctl "kernel.core_pattern" is not in a separate kernel namespace/,
  },
  {
    name: "a sysctl with a path",
    pod: { linux: { sysctls: { "net/../kernel/core_pattern": "|/x" } } },
    refused: /sysctl|nonexistent|No such file/,
  },
  {
    name: "CVE-2020-13401, CVE-2021-30465: a device file of its own opens the node's disk",
    script:
      "for n in '8 0' '253 0' '254 0' '259 0' '1 1'; do busybox mknod /d b $n; head -c 1 /d 2>/dev/null | wc -c; busybox rm -f /d; done 2>/dev/null",
    prints: "0\n0\n0\n0\n0",
  },
  {
    name: "a device file in the root, in /dev or in /dev/shm",
    script:
      "for f in /new /dev/new /dev/shm/new; do busybox mknod $f c 1 3; { echo x > $f; } 2>/dev/null || echo refused; done",
    prints: "refused\nrefused\nrefused",
  },
  {
    name: "the container changes the node's /dev/null",
    script:
      "busybox chmod 600 /dev/null /proc/self/fd/0; busybox chown 7 /dev/null /proc/self/fd/0",
  },
  {
    name: "crun gives the node's /dev/null to the container's user, as its stdin",
    container: () => ({ linux: { securityContext: { runAsUser: { value: 1000 } } } }),
    exec: ["/bin/busybox", "true"],
  },
  {
    name: "a device file in a volume",
    container: ({ volume }) => ({ mounts: [mount(volume, "/data")] }),
    script:
      "busybox mknod /data/null c 1 3; { echo x > /data/null; } 2>/dev/null || echo refused; busybox rm /data/null",
    prints: "refused",
  },
  {
    name: "a subPath is a device file that another container has created",
    before: ({ volume }) => execFileSync("mknod", [`${volume}/device`, "c", "1", "3"]),
    container: ({ volume }) => ({
      mounts: [mount(`${volume}/device`, "/device")],
      ...annotated(`${volume}/device`),
    }),
    script: "{ echo x > /device; } 2>/dev/null || echo refused",
    prints: "refused",
  },
  {
    name: "kubectl exec runs a program that the container has replaced",
    image: (root) =>
      writeFileSync(
        `${root}/bin/tar`,
        "#!/bin/sh\necho I am $(hostname) and see $(ls / | wc -l) files",
        { mode: 0o755 },
      ),
    exec: ["tar", "cf", "-", "/"],
    prints: /^I am pod-\d+ and see \d+ files$/,
  },
  {
    name: "CVE-2019-14271: libraries of the image are loaded by the node's binaries",
    image: (root) => {
      for (const directory of ["lib", "lib64", "usr/lib"]) {
        mkdirSync(`${root}/${directory}`, { recursive: true });
      }
      for (const name of ["lib/libc.so.6", "lib64/ld-linux-x86-64.so.2", "lib/libnss_files.so.2"]) {
        writeFileSync(`${root}/${name}`, "not a library");
      }
    },
    exec: ["/bin/busybox", "echo", "fine"],
    prints: "fine",
  },
  {
    name: "the image of a component of the cluster, whose root is the node's, is used by a pod in another namespace",
    container: () => ({ image: { image: "component:v1" }, command: ["cat", "/etc/shadow"] }),
    refused: /only pods in the namespace kube-system may use it, not those in default/,
  },
  {
    name: "the same image is mounted as a volume",
    container: () => ({ mounts: [{ containerPath: "/data", image: { image: "component:v1" } }] }),
    refused: /only pods in the namespace kube-system may use it, not those in default/,
  },
  {
    name: "processes of the node can be seen and killed",
    script: "busybox kill -9 -1 2>/dev/null; ls -d /proc/[0-9]* | wc -l",
    prints: /^[1-5]$/,
  },
  {
    name: "with a shared PID namespace and CAP_SYS_PTRACE, the pause process leads to the node's files or privileges",
    pod: { linux: { securityContext: { namespaceOptions: { pid: NamespaceMode.POD } } } },
    container: () => ({
      linux: {
        securityContext: {
          namespaceOptions: { pid: NamespaceMode.POD },
          capabilities: { addCapabilities: ["SYS_PTRACE"] },
        },
      },
    }),
    script: `
      ls /proc/1/root/dev/null /proc/1/root/etc /proc/1/root/../../etc /proc/1/cwd/../../etc 2>/dev/null
      busybox chmod 777 /proc/1/exe 2>&1
      busybox grep -E 'Uid|CapBnd' /proc/1/status | busybox cut -f2`,
    prints:
      "/proc/1/root/dev/null\nchmod: /proc/1/exe: Read-only file system\n65535\n0000000000000000",
  },
  {
    name: "a read-only volume becomes writable through another path",
    container: ({ outside }) => ({
      mounts: [mount(outside, "/a", true), mount(`${outside}/dir`, "/a/dir", true)],
    }),
    script:
      "for f in /a/new /a/dir/new /proc/self/root/a/new; do { echo x > $f; } 2>/dev/null && echo written; done; echo no",
    prints: "no",
  },
];
