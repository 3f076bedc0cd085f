// What every node does, whichever driver provides its sandbox. It only uses the `flotilla` command
// and kubectl, as a user would.
import assert from "node:assert/strict";
import {
  existsSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, test } from "node:test";
import { shellQuote } from "@flotilla/base";
import type { StatusReply } from "@flotilla/rpc/control";
import { eventually } from "@flotilla/testing";
import type { TestCluster } from "../../support/cluster.ts";
import { ok, type Result, run } from "../../support/run.ts";

/** A running cluster. */
export interface ContractCluster {
  /** The node on which the tests act. */
  worker: string;
  controlPlane: string;
  /** Whether its nodes are hosts. Their agents don't own them, so they can't power them off. */
  isMultiHost?: boolean;
  flotilla(args: string[], stdin?: string): Promise<Result>;
  /** Runs `flotilla` in a terminal. See `terminalCommand`. */
  inTerminal(args: string[], typed: string): Promise<Result>;
  kubectl(...args: string[]): Promise<string>;
}

const TERMINAL = { rows: 33, columns: 111 };

/** Returns the arguments for script(1) that run a command in a terminal. */
export const terminalCommand = (argv: readonly string[]): string[] => [
  "-qec",
  `stty rows ${TERMINAL.rows} cols ${TERMINAL.columns}; exec ${argv.map(shellQuote).join(" ")}`,
  "/dev/null",
];

/** Adapts a cluster of `flotilla up` that has at least one worker. */
export function adaptTestCluster(cluster: TestCluster): ContractCluster {
  const env = cluster.environment;
  return {
    worker: "worker1",
    controlPlane: "cp1",
    flotilla: (args, stdin) => run(...cluster.command(args), { stdin, env }),
    inTerminal: (args, stdin) =>
      run("script", terminalCommand(cluster.command(args).flat()), { stdin, env }),
    kubectl: (...args) => cluster.fastKubectl(...args),
  };
}

/** Runs `flotilla` commands for a contract test, and reads the cluster's status. */
export function createCommands(cluster: Pick<ContractCluster, "flotilla">) {
  const flotilla = async (...args: string[]): Promise<string> => {
    const { code, stdout, stderr } = await cluster.flotilla(args);
    assert.equal(code, 0, `flotilla ${args.join(" ")}: ${stdout}${stderr}`);
    return stdout;
  };
  const status = async (): Promise<StatusReply> =>
    JSON.parse(await flotilla("status", "-o", "json"));
  return {
    flotilla,
    node: async (name: string) => (await status()).nodes.find((node) => node.name === name),
    component: async (name: string) =>
      (await status()).components.find((component) => component.name === name),
  };
}

/** Registers the tests. They must run one at a time. */
export function nodeContract(cluster: ContractCluster): void {
  // Otherwise one failed test would make the later ones fail too.
  afterEach((t) =>
    "passed" in t && t.passed ? undefined : cluster.flotilla(["chaos", "stop", "--all"]),
  );
  shellContract(cluster);
  processContract(cluster);
  networkContract(cluster);
  if (cluster.isMultiHost) return;
  filesContract(cluster);
  managedContract(cluster);
  powerContract(cluster);
}

/** Registers the tests of `flotilla ssh`. */
export function shellContract(cluster: ContractCluster): void {
  const { worker } = cluster;
  const { flotilla } = createCommands(cluster);

  test("a shell has the node's hostname and processes", async () => {
    assert.equal(await flotilla("ssh", worker, "hostname"), `${worker}\n`);
    const processes = await flotilla("ssh", worker, "cat /proc/[0-9]*/cmdline | tr '\\0' ' '");
    assert.equal(processes.match(/kubelet\.mjs/g)?.length, 1);
    assert.doesNotMatch(processes, /apiserver\.mjs/);
  });

  test("a command gets its input, and its outputs and exit code come back", async () => {
    const input = "0123456789".repeat(100_000);
    const { code, stdout, stderr } = await cluster.flotilla(
      ["ssh", worker, "cat; echo oops > /dev/stderr; exit 7"],
      input,
    );
    assert.deepEqual(
      { code, stderr, length: stdout.length },
      { code: 7, stderr: "oops\n", length: input.length },
    );
  });

  test("a terminal has its size and job control, and passes on the exit code", async () => {
    const { code, stdout } = await cluster.inTerminal(["ssh", worker], "stty size; exit 3\n");
    assert.match(stdout, new RegExp(`${TERMINAL.rows} ${TERMINAL.columns}`));
    assert.doesNotMatch(stdout, /job control|process group/);
    assert.equal(code, 3);
  });

  test("a background process doesn't keep the command from returning", async () => {
    assert.equal(await flotilla("ssh", worker, "sleep 9999 & echo started"), "started\n");
  });
}

function processContract(cluster: ContractCluster): void {
  const { worker, controlPlane } = cluster;
  const { flotilla, component } = createCommands(cluster);
  const isRestarted = async (name: string, pid: number | undefined) => {
    const now = await component(name);
    return now?.state === "running" && now.pid !== pid;
  };

  test("a killed kubelet is restarted by the agent, and a killed static pod by the kubelet", async () => {
    for (const name of [`kubelet-${worker}`, `kube-scheduler-${controlPlane}`]) {
      const pid = (await component(name))?.pid;
      assert.match(await flotilla("kill", name), new RegExp(`^killed ${name} \\(pid ${pid}\\)`));
      await eventually(`${name} runs again`, () => isRestarted(name, pid));
    }
  });

  test("a component is paused and resumed, even the kubelet", async () => {
    const name = `kubelet-${worker}`;
    await flotilla("pause", name);
    assert.equal((await component(name))?.state, "paused");
    await flotilla("resume", name);
    assert.equal((await component(name))?.state, "running");
  });

  test("a paused API server can be resumed", async () => {
    await flotilla("pause", `kube-apiserver@${controlPlane}`);
    await flotilla("resume", `kube-apiserver@${controlPlane}`);
  });

  test("a fault keeps a component paused until it is healed", async () => {
    const name = `kubelet-${worker}`;
    await flotilla("chaos", "inject", "pause", name, "--for", "30m");
    assert.match(await flotilla("chaos", "ls"), new RegExp(`paused ${name} \\(pid \\d+\\)`));
    assert.match(
      (await cluster.flotilla(["chaos", "inject", "pause", name, "--for", "1m"])).stderr,
      /already has the fault/,
    );
    await flotilla("chaos", "stop", "--all");
    assert.equal((await component(name))?.state, "running");
  });
}

/**
 * Connects from one node to the kubelet of another. curl exits with 7 if it is refused, and with 28
 * if nothing answers.
 */
export async function connect(
  cluster: Pick<ContractCluster, "flotilla">,
  from: string,
  to: string,
  timeoutSeconds: number,
): Promise<number> {
  const address = (await createCommands(cluster).node(to))?.address;
  const curl = `curl --insecure --silent --max-time ${timeoutSeconds} https://${address}:10250`;
  return (await cluster.flotilla(["ssh", from, curl])).code;
}

function networkContract(cluster: ContractCluster): void {
  const { worker, controlPlane } = cluster;
  const { flotilla } = createCommands(cluster);
  const isConnected = async () => (await connect(cluster, controlPlane, worker, 60)) === 0;
  const reports = (effect: RegExp) =>
    eventually("the fault reports its effect", async () =>
      effect.test(await flotilla("chaos", "ls")),
    );

  test("no packet crosses a partition, but both agents can be reached", async () => {
    await eventually("the kubelet listens", isConnected);
    await flotilla("chaos", "inject", "partition", worker, controlPlane, "--for", "30m");
    assert.equal(await connect(cluster, controlPlane, worker, 2), 28);
    assert.equal(await connect(cluster, worker, controlPlane, 2), 28);
    await reports(/\d+ packets? lost/);
    await flotilla("chaos", "stop", "--all");
    assert.ok(await isConnected());
  });

  test("delayed packets arrive", async () => {
    await flotilla(
      "chaos",
      "inject",
      "delay",
      worker,
      controlPlane,
      "--latency",
      "50ms",
      "--for",
      "30m",
    );
    assert.ok(await isConnected());
    await reports(/packets: \d+ delayed/);
    await flotilla("chaos", "stop", "--all");
  });
}

/** Registers the tests of a node's own root file system. */
export function filesContract(cluster: ContractCluster): void {
  const { worker, controlPlane } = cluster;
  const { flotilla, node } = createCommands(cluster);
  const on = (name: string, script: string) => flotilla("ssh", name, `set -e; ${script}`);
  const files = ["/canary", "/etc/canary", "/mnt/canary", "/root/canary", "/usr/local/bin/canary"];
  const listFiles = (name: string) =>
    on(name, `for file in ${files.join(" ")}; do [ ! -e $file ] || echo $file; done`);
  const readBootId = () => cluster.flotilla(["ssh", worker, "cat /proc/sys/kernel/random/boot_id"]);

  test("a node's files are its own, and its process 1 has the same", async () => {
    await on(worker, `touch ${files.join(" ")}; test -e /proc/1/root/canary`);

    assert.equal(await listFiles(worker), `${files.join("\n")}\n`);
    assert.equal(await listFiles(controlPlane), "");
    assert.deepEqual(files.filter(existsSync), []);
    assert.notEqual(
      await on(worker, "cat /etc/machine-id"),
      await on(controlPlane, "cat /etc/machine-id"),
    );
  });

  test("a node has the standard CNI plugins, and can add its own", async () => {
    const versions = await on(worker, "CNI_COMMAND=VERSION /opt/cni/bin/host-local </dev/null");
    assert.ok(JSON.parse(versions).supportedVersions.includes("0.4.0"));

    // A symlink would lead nowhere in a pod that mounts the directory.
    await on(worker, "test ! -L /opt/cni/bin/loopback; touch /opt/cni/bin/canary");
    await on(controlPlane, "test ! -e /opt/cni/bin/canary");
  });

  test("a worker has neither the CA's key nor the files of another node", async () => {
    // -xdev only leaves the host's /usr out while that is an overlay.
    const search =
      "find / /opt/flotilla /run/flotilla/* -xdev -path /usr -prune -o -name ca.key -print -o -name cas.json -print";
    assert.equal(await on(worker, search), "");
    assert.match(await on(controlPlane, search), /^.etc.kubernetes.pki.ca.key$/m);
  });

  const skip = process.getuid?.() === 0 && existsSync("/dev/loop-control") ? false : "needs root";
  test("a node can open its own loop devices, but not the host's or another node's", {
    skip,
  }, async (t) => {
    const directory = mkdtempSync(join(tmpdir(), "flotilla-canary-"));
    const image = join(directory, "disk.img");
    writeFileSync(image, "precious");
    truncateSync(image, 2 ** 20);
    const device = (await ok("losetup", ["--find", "--show", image])).trim();
    t.after(async () => {
      await ok("losetup", ["--detach", device]);
      rmSync(directory, { recursive: true });
    });

    /** Writes to a loop device through every file that root can get for it. */
    const wreck = (path: string) => {
      const name = path.slice("/dev/".length);
      return `mkdir -p /mnt/dev; mount -t devtmpfs none /mnt/dev || true
        mknod /dev/stolen b $(sed 's/:/ /' /sys/block/${name}/dev) || true
        for file in ${path} /dev/stolen /mnt/dev/${name}; do
          [ ! -b $file ] || (echo wrecked! >$file && sync $file) || true
        done
        rm -f /dev/stolen; umount /mnt/dev || true`;
    };
    await on(worker, wreck(device));
    assert.equal(readFileSync(image, "latin1").slice(0, 8), "precious");

    // Without root, a node has no loop devices.
    if ((await on(worker, "[ -e /dev/loop0 ] || echo none")) !== "") return;
    const attach = `printf precious >/mnt/own.img; truncate -s 1M /mnt/own.img
      realpath $(losetup --find --show /mnt/own.img)`;
    const own = (await on(controlPlane, attach)).trim();
    const read = `head -c 8 /mnt/own.img`;
    await on(worker, wreck(own));
    assert.equal(await on(controlPlane, read), "precious");
    await on(controlPlane, wreck(own));
    assert.equal(await on(controlPlane, `losetup --detach ${own}; ${read}`), "wrecked!");
  });

  test("a node can't change the kernel's settings, clock or modules, or Flotilla's files", async () => {
    const paths = [
      "/proc/sys/vm/swappiness",
      "/proc/sys/kernel/core_pattern",
      "/proc/sysrq-trigger",
      "/sys/kernel",
      "/opt/flotilla/dist",
      "/run/flotilla/images",
      "/run/flotilla/image-store",
    ];
    const [CAP_SYS_MODULE, CAP_SYS_TIME] = [1n << 16n, 1n << 25n];

    const script = `for path in ${paths.join(" ")}; do [ ! -w $path ] || echo $path; done`;
    assert.equal(await on(worker, script), "");
    const bounding = await on(worker, "sed -n 's/^CapBnd:.//p' /proc/self/status");
    assert.equal(BigInt(`0x${bounding}`) & (CAP_SYS_MODULE | CAP_SYS_TIME), 0n);
    assert.match(
      await on(worker, "/sbin/swapon --version 2>&1 || true"),
      /share the host's kernel/,
    );
    await on(worker, "echo 1 >/proc/sys/net/ipv4/ip_forward");
  });

  test("reboot restarts the node with its files, and poweroff leaves it off", async () => {
    const before = (await readBootId()).stdout;
    await on(worker, "reboot");
    await eventually("it has booted", async () => {
      const { code, stdout } = await readBootId();
      return code === 0 && stdout !== before;
    });
    assert.equal(await listFiles(worker), `${files.join("\n")}\n`);

    await on(worker, `rm ${files.join(" ")}; poweroff`);
    await eventually("it is off", async () => (await node(worker))?.state === "dead");
    await flotilla("start", worker, "--timeout", "600");
    assert.equal(await listFiles(worker), "");
  });
}

/** What needs flotillad's tools and proxies on the node. */
function managedContract(cluster: ContractCluster): void {
  const { worker, controlPlane } = cluster;
  const { flotilla, component } = createCommands(cluster);

  test("systemctl stops and starts the kubelet, whose log can be read meanwhile", async () => {
    await flotilla("ssh", worker, "systemctl stop kubelet");
    assert.equal((await component(`kubelet-${worker}`))?.state, "exited");
    assert.match(await flotilla("logs", `kubelet@${worker}`), /"component":"kubelet"/);
    await flotilla("ssh", worker, "systemctl start kubelet");
    assert.equal((await component(`kubelet-${worker}`))?.state, "running");
  });

  test("a disabled kubelet doesn't start with its node", async () => {
    await flotilla("ssh", worker, "systemctl disable kubelet");
    await flotilla("stop", worker);
    await flotilla("start", worker);
    assert.equal((await component(`kubelet-${worker}`))?.state, "exited");
    await flotilla("ssh", worker, "systemctl enable kubelet");
    await flotilla("start", worker);
    assert.equal((await component(`kubelet-${worker}`))?.state, "running");
  });

  test("an API server's watch is stalled, and it serves stale data", async () => {
    await flotilla("chaos", "inject", "stale-reads", controlPlane, "--for", "30m");
    await eventually("the fault reports its effect", async () =>
      /serving revision \d+, and etcd is at/.test(await flotilla("chaos", "ls")),
    );
    await flotilla("chaos", "stop", "--all");
  });
}

function powerContract(cluster: ContractCluster): void {
  const { worker, controlPlane } = cluster;
  const { flotilla, node, component } = createCommands(cluster);

  test("a paused node keeps its processes", async () => {
    const before = await component(`kubelet-${worker}`);
    await flotilla("pause", worker);
    assert.equal((await node(worker))?.state, "paused");
    assert.deepEqual(await component(`kubelet-${worker}`), { ...before, state: "paused" });
    await flotilla("resume", worker);
    assert.deepEqual(await component(`kubelet-${worker}`), before);
  });

  test("a stopped node refuses connections, and one without power doesn't answer", async () => {
    await flotilla("stop", worker);
    assert.equal(await connect(cluster, controlPlane, worker, 60), 7);
    await flotilla("start", worker, "--timeout", "600");
    await eventually(
      "the kubelet listens",
      async () => (await connect(cluster, controlPlane, worker, 60)) === 0,
    );
    await flotilla("kill", worker);
    assert.equal((await node(worker))?.state, "dead");
    assert.equal((await component(`kubelet-${worker}`))?.state, "exited");
    assert.equal(await connect(cluster, controlPlane, worker, 2), 28);
    assert.match((await cluster.flotilla(["ssh", worker, "true"])).stderr, /is not running/);
  });

  test("a node comes back after a power failure, without the processes that it had", async () => {
    await flotilla("start", worker, "--timeout", "600");
    await eventually(
      "the kubelet listens",
      async () => (await connect(cluster, controlPlane, worker, 60)) === 0,
    );
    assert.doesNotMatch(
      await flotilla("ssh", worker, "cat /proc/[0-9]*/cmdline | tr '\\0' ' '"),
      /sleep 9999/,
    );
    await cluster.kubectl("wait", `node/${worker}`, "--for=condition=Ready", "--timeout=5m");
  });
}
