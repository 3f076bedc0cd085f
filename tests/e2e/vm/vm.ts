// A virtual machine with Debian and this build of Flotilla. It can only be reached by ssh, and
// reaches nothing itself.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { eventually, freePorts } from "@flotilla/testing";
import { ok } from "../../support/run.ts";
import { type Architecture, debianDisk } from "./debian.ts";
import { packFlotilla } from "./install.ts";

/**
 * Emulation is about 30 times slower than the host. Only a command that hangs should reach this
 * limit.
 */
export const TIMEOUT_MS = 1_800_000;
const SWAP_BYTES = 2 ** 30;

/** The tar files of `packFlotilla` are the VM's third and fourth disk. */
const FILES_DEVICE = "/dev/vdc";
export const IMAGE_DEVICE = "/dev/vdd";

const BOARDS = {
  amd64: { options: ["-M", "q35", "-cpu", "Nehalem", "-vga", "none"], console: "ttyS0" },
  arm64: { options: ["-M", "virt", "-cpu", "cortex-a72"], console: "ttyAMA0" },
};

/**
 * The VM's clock advances by a nanosecond per instruction, so its timeouts don't depend on the
 * speed or the load of the host.
 */
const VIRTUAL_TIME = ["-accel", "tcg,tb-size=1024", "-icount", "shift=0,sleep=on"];

export class Vm {
  /** The port of the API, both in the VM and on the host. */
  readonly apiPort: number;
  private readonly sshConfig: string;

  constructor(sshConfig: string, apiPort: number) {
    this.sshConfig = sshConfig;
    this.apiPort = apiPort;
  }

  /** Returns the command that runs a script. Each one is a login session of its own. */
  ssh(user: string, script: string): [string, string[]] {
    return ["ssh", ["-F", this.sshConfig, `${user}@vm`, script]];
  }

  /**
   * Resolves to the output of a script.
   * @throws Error if one of its commands fails
   */
  async run(user: string, script: string): Promise<string> {
    return (await ok(...this.ssh(user, `set -e; ${script}`), { timeoutMs: TIMEOUT_MS })).trim();
  }
}

/** Boots a VM. `stop` discards everything that it has written. */
export async function boot(architecture: Architecture): Promise<{ vm: Vm; stop(): Promise<void> }> {
  const debian = await debianDisk(architecture);
  const dir = mkdtempSync(join(tmpdir(), "flotilla-vm-"));
  const processes: { kill(): void; exited: Promise<unknown> }[] = [];

  const start = (command: string, args: string[]) => {
    // The kernel kills it if this process dies.
    const child = spawn("setpriv", ["--pdeathsig=KILL", command, ...args], {
      stdio: ["ignore", "ignore", "inherit"],
    });
    processes.push({ kill: () => child.kill("SIGKILL"), exited: once(child, "exit") });
    return child;
  };

  const stop = async () => {
    for (const { kill } of processes) kill();
    await Promise.all(processes.map(({ exited }) => exited));
    rmSync(dir, { recursive: true });
  };

  try {
    const [sshPort = 0, apiPort = 0] = await freePorts(2);
    const sshConfig = join(dir, "ssh_config");
    writeFileSync(sshConfig, sshSettings(sshPort, join(debian, "key")));
    const vm = new Vm(sshConfig, apiPort);

    const qemu = start(
      `qemu-system-${architecture.qemu}`,
      await qemuArguments(architecture, debian, dir, sshPort),
    );
    await eventually(
      "the VM has booted",
      async () => qemu.exitCode !== null || vm.run("root", "echo up"),
      TIMEOUT_MS,
      5000,
    ).catch((error) => {
      throw new Error(`the VM's console:\n${readFileSync(join(dir, "console"), "utf8")}`, {
        cause: error,
      });
    });

    await vm.run("root", `tar --extract --no-overwrite-dir --file=${FILES_DEVICE} --directory=/`);
    start("ssh", [
      "-F",
      sshConfig,
      "-N",
      "-L",
      `127.0.0.1:${apiPort}:127.0.0.1:${apiPort}`,
      "root@vm",
    ]);
    return { vm, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

const sshSettings = (port: number, key: string) => `
HostName 127.0.0.1
Port ${port}
IdentityFile "${key}"
KexAlgorithms curve25519-sha256
StrictHostKeyChecking no
UserKnownHostsFile /dev/null
BatchMode yes
ConnectTimeout 120
LogLevel ERROR
`;

async function qemuArguments(
  architecture: Architecture,
  debian: string,
  dir: string,
  sshPort: number,
): Promise<string[]> {
  const board = BOARDS[architecture.debian];
  const { files, image } = await packFlotilla(architecture, dir);
  const swap = join(dir, "swap");
  writeFileSync(swap, "");
  truncateSync(swap, SWAP_BYTES);
  const disks = [join(debian, "disk"), swap, files, image];
  return [
    ...board.options,
    ...VIRTUAL_TIME,
    ...["-m", "4G", "-display", "none", "-serial", `file:${join(dir, "console")}`],
    ...["-kernel", join(debian, "kernel"), "-initrd", join(debian, "initrd")],
    ...["-append", `root=/dev/vda rw console=${board.console} quiet mitigations=off`],
    ...disks.flatMap((file) => ["-drive", `file=${file},if=virtio,format=raw,snapshot=on`]),
    ...["-device", "virtio-rng-pci"],
    ...[
      "-netdev",
      `user,id=net,restrict=on,hostfwd=tcp:127.0.0.1:${sshPort}-:22`,
      "-device",
      "virtio-net-pci,netdev=net,romfile=",
    ],
  ];
}
