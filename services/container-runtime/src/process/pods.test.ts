// Requires: linux, root, cluster-tools, busybox
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { ContainerState } from "@flotilla/cri/messages.ts";
import {
  openStream,
  podConfig,
  runPod,
  skipReason,
  startRuntime,
  type TestPod,
  type TestRuntime,
  waitForExit,
} from "@flotilla/cri/testing/runtime.ts";
import { createLayer, createTestImage, type TestEntry } from "@flotilla/oci/testing/images.ts";
import { startRegistry } from "@flotilla/oci/testing/registry.ts";
import { eventually } from "@flotilla/testing";
import { getProgram } from "@flotilla/testing/programs.ts";

// Pod networking modifies the node's network, so the tests need isolation. This file re-executes
// itself in new namespaces: once as root, and once rootless.
const INNER = "FLOTILLA_TEST_INNER";
const MAIN = getProgram("container-runtime");
const SUBNET = "10.251.2.0/24";
const skip = skipReason("root", "busybox");

if (process.env[INNER]) {
  innerTests(process.env[INNER] === "rootless");
} else {
  for (const [name, flags] of [
    ["root", ["--net"]],
    [
      "rootless",
      ["--user", "--map-root-user", "--net", "--mount", "--pid", "--fork", "--mount-proc"],
    ],
  ] as const) {
    test(`pods run in their own namespaces, ${name}`, { skip }, () => {
      const env: NodeJS.ProcessEnv = { ...process.env, [INNER]: name };
      delete env["NODE_TEST_CONTEXT"];
      const argv = [
        ...flags,
        "--",
        process.execPath,
        "--test",
        "--test-reporter=spec",
        import.meta.filename,
      ];
      const result = spawnSync("unshare", argv, { env, encoding: "utf8", timeout: 580_000 });
      assert.equal(result.status, 0, `${result.stdout}\n${result.stderr}`);
      assert.match(result.stdout, /pass [1-9]/);
    });
  }
}

function innerTests(rootless: boolean): void {
  let runtime: TestRuntime;
  before(async () => {
    execFileSync("ip", ["link", "set", "lo", "up"]);
    runtime = await startRuntime(MAIN, {
      isolated: false,
      subnet: SUBNET,
      args: rootless ? ["--cni-bin-dir", "/nonexistent"] : [],
    });
  });
  after(async () => runtime?.stop());

  const busybox = { image: { image: "busybox" } };
  const getIp = async (pod: TestPod) =>
    (await runtime.call("podSandboxStatus", { podSandboxId: pod.id })).status.network.ip as string;
  const sh = async (containerId: string, script: string) => {
    const { stdout, stderr, exitCode } = await runtime.call("execSync", {
      containerId,
      cmd: ["sh", "-c", script],
      timeout: 60,
    });
    return { out: stdout.toString().trim(), err: stderr.toString().trim(), code: exitCode };
  };

  test("containers of a pod share IP, loopback and hostname, and see only their own processes", async () => {
    const dnsConfig = {
      servers: ["10.96.0.10"],
      searches: ["svc.cluster.local"],
      options: ["ndots:5"],
    };
    const pod = await runPod(runtime, podConfig(runtime, { dnsConfig }));
    const server = await pod.run({
      ...busybox,
      command: ["sh", "-c", "while :; do echo from-pod | nc -l -p 8080; done"],
    });
    const other = await pod.run({ ...busybox, command: ["sleep", "1000"] });

    const answer = await eventually(
      "the sidecar responds",
      async () => (await sh(other, "nc -w 1 127.0.0.1 8080 < /dev/null")).out,
    );
    assert.equal(answer, "from-pod");
    assert.equal((await sh(other, "hostname")).out, pod.config.hostname);
    assert.equal((await sh(other, "cat /etc/hostname")).out, pod.config.hostname);
    assert.equal(
      (await sh(other, "cat /etc/resolv.conf")).out,
      "search svc.cluster.local\nnameserver 10.96.0.10\noptions ndots:5",
    );

    const processes = (await sh(other, "ps -o pid,args")).out;
    assert.match(processes, /^\s*1 sleep 1000$/m);
    assert.ok(!processes.includes("nc -l"), processes);
    assert.ok((await sh(server, "ps -o args")).out.includes("while :"));
  });

  test("two pods can reach each other, and the node can reach both", async () => {
    const a = await runPod(runtime, podConfig(runtime));
    const b = await runPod(runtime, podConfig(runtime));
    assert.notEqual(await getIp(a), await getIp(b));
    assert.match(await getIp(a), /^10\.251\.2\./);
    await a.run({
      ...busybox,
      command: ["sh", "-c", "while :; do echo hello from $HOSTNAME | nc -l -p 80; done"],
    });
    const client = await b.run({ ...busybox, command: ["sleep", "1000"] });
    const ip = await getIp(a);
    assert.equal(
      await eventually(
        "a answers b",
        async () => (await sh(client, `nc -w 1 ${ip} 80 < /dev/null`)).out,
      ),
      `hello from ${a.config.hostname}`,
    );
  });

  test("the node and other pods reach a pod through a hostPort until the pod is stopped", {
    skip: noIptables(),
  }, async () => {
    const portMappings = [{ protocol: 0 as const, containerPort: 80, hostPort: 8180, hostIp: "" }];
    const pod = await runPod(runtime, podConfig(runtime, { portMappings }));
    await pod.run({
      ...busybox,
      command: ["sh", "-c", "while :; do echo found | nc -l -p 80; done"],
    });
    const peer = await (await runPod(runtime, podConfig(runtime))).run({
      ...busybox,
      command: ["sleep", "1000"],
    });

    const gateway = SUBNET.replace("0/24", "1");
    const fromHere = (address: string) =>
      spawnSync("/bin/busybox", ["nc", "-w", "1", address, "8180"], {
        encoding: "utf8",
      }).stdout.trim();
    await eventually("the node's address answers", async () => fromHere(gateway) === "found");
    await eventually("localhost answers", async () => fromHere("127.0.0.1") === "found");
    await eventually(
      "it responds to another pod",
      async () => (await sh(peer, `nc -w 1 ${gateway} 8180 < /dev/null`)).out === "found",
    );

    await runtime.call("stopPodSandbox", { podSandboxId: pod.id });
    assert.doesNotMatch(
      execFileSync("iptables", ["-t", "nat", "-S"], { encoding: "utf8" }),
      /8180/,
    );
  });

  test("port-forward reaches a server that listens only on the pod's loopback address", async () => {
    const pod = await runPod(runtime, podConfig(runtime));
    const program = 'require("net").createServer((s) => s.pipe(s)).listen(9000, "127.0.0.1")';
    await pod.run({ image: { image: "host:v1" }, command: [process.execPath, "-e", program] });
    // A connection that is made before the server listens is refused, so each attempt needs one of
    // its own.
    const stream = await eventually("the echo", async () => {
      const { url } = await runtime.call("portForward", { podSandboxId: pod.id, port: [9000] });
      const s = await openStream(url);
      s.send(0, "ping\n");
      let isClosed = false;
      void s.closed.then(() => (isClosed = true));
      await eventually("a response or EOF", () => isClosed || s.text(0).endsWith("ping\n"));
      return s.text(0).endsWith("ping\n") && s;
    });
    stream.ws.close();
    const closed = await runtime.call("portForward", { podSandboxId: pod.id, port: [9001] });
    const refused = await openStream(closed.url);
    await refused.closed;
    assert.match(refused.text(1), /error forwarding port 9001 to pod.*ECONNREFUSED/);
  });

  test("the containers of a pod share /dev/shm, which outlasts them", async () => {
    const pod = await runPod(runtime, podConfig(runtime));
    await waitForExit(
      runtime,
      await pod.run({ ...busybox, command: ["sh", "-c", "echo first > /dev/shm/file"] }),
    );
    const idle = { ...busybox, command: ["sleep", "1000"] };
    assert.equal((await sh(await pod.run(idle), "cat /dev/shm/file")).out, "first");
    assert.equal(
      (await sh(await (await runPod(runtime, podConfig(runtime))).run(idle), "ls /dev/shm")).out,
      "",
    );
  });

  test("all users may listen on low ports and ping, unless the pod sets these sysctls itself", async () => {
    const sysctls = async (own: Record<string, string>) => {
      const pod = await runPod(
        runtime,
        podConfig(runtime, {
          linux: { sysctls: own, securityContext: { namespaceOptions: { pid: 1 } } },
        }),
      );
      const id = await pod.run({ ...busybox, command: ["sleep", "1000"] });
      return (
        await sh(
          id,
          "cd /proc/sys/net/ipv4; echo $(cat ip_unprivileged_port_start ping_group_range)",
        )
      ).out;
    };
    assert.match(await sysctls({}), rootless ? /^0 / : /^0 0 2147483647$/);
    assert.match(await sysctls({ "net.ipv4.ip_unprivileged_port_start": "500" }), /^500 /);
  });

  test("a terminal is in the container's own /dev/pts, can be resized, and survives a restart of the runtime", async () => {
    const pod = await runPod(runtime, podConfig(runtime));
    const containerId = await pod.run({ ...busybox, command: ["sh"], tty: true, stdin: true });
    await runtime.restart();
    const streams = { containerId, stdin: true, stdout: true, tty: true };
    for (const [method, request, terminal] of [
      ["exec", { ...streams, cmd: ["sh"] }, "/dev/pts/1"],
      ["attach", streams, "/dev/pts/0"],
    ] as const) {
      const stream = await openStream((await runtime.call(method, request)).url);
      stream.send(4, JSON.stringify({ Width: 91, Height: 17 }));
      await eventually(`the size and name after ${method}`, async () => {
        stream.send(0, "echo $(stty size) $(busybox tty)\r");
        return stream.text(1).includes(`17 91 ${terminal}\r\n`);
      });
      stream.send(0, "exit 6\r");
      await stream.closed;
      if (method === "exec") {
        assert.deepEqual(stream.status().details.causes, [{ reason: "ExitCode", message: "6" }]);
      }
    }
    assert.equal((await waitForExit(runtime, containerId)).exitCode, 6);
  });

  test("a container in the node's PID namespace exits with its command, whatever that leaves behind", async () => {
    const pod = await runPod(runtime, podConfig(runtime));
    const linux = { securityContext: { namespaceOptions: { pid: 2 as const } } };
    const id = await pod.run({ ...busybox, command: ["sh", "-c", "sleep 1000 & exit 3"], linux });
    assert.equal((await waitForExit(runtime, id)).exitCode, 3);
  });

  test("files that a container writes don't appear in other containers of the same image", async () => {
    const pod = await runPod(runtime, podConfig(runtime));
    const one = await pod.run({ ...busybox, command: ["sleep", "1000"] });
    const two = await pod.run({ ...busybox, command: ["sleep", "1000"] });
    assert.equal((await sh(one, "echo x > /mark; cat /mark")).out, "x");
    assert.equal((await sh(two, "cat /mark")).code, 1);
    assert.ok(!existsSync(join(runtime.dir, "busybox/mark")));
    assert.equal((await sh(one, "ls /")).out.includes("lost+found"), false);
  });

  test("an image from a registry runs as Docker would run it", async () => {
    const passwd = `root:x:0:0::/root:/bin/sh\nweb:x:${rootless ? "0:0" : "1000:33"}::/home/web:/bin/sh\n`;
    const lower: TestEntry[] = [
      [{ name: "bin/busybox", mode: 0o755 }, readFileSync("/bin/busybox")],
      ...["sh", "cat", "id", "ls", "sleep"].map(
        (name): TestEntry => [{ name: `bin/${name}`, type: "symlink", linkname: "busybox" }],
      ),
      [{ name: "etc/passwd", type: "symlink", linkname: "/usr/passwd" }],
      ["usr/passwd", passwd],
      ["usr/group", "www:x:33:\nmore:x:44:web\n"],
      [{ name: "etc/group", type: "symlink", linkname: "../usr/group" }],
      ...["gone", "conf/old", "conf/deep/old"].map((name): TestEntry => [name]),
    ];
    const upper = await createLayer([".wh.gone"], ["conf/.wh..wh..opq"], ["conf/new", "new"]);
    const entrypoint = ["sh", "-c", 'id; pwd; echo "$HOME $A"; ls / /conf; sleep 1000'];
    const config = {
      Entrypoint: entrypoint,
      Env: ["PATH=/bin", "A=b"],
      User: "web",
      WorkingDir: "/made/for/it",
      Volumes: { "/conf": {}, "/empty": {} },
    };

    const registry = await startRegistry();
    registry.push("team/app:1", createTestImage([await createLayer(...lower), upper], config));
    const image = { image: `${registry.host}/team/app:1` };

    registry.login = { kind: "token", user: "me:pa:ss" };
    await assert.rejects(runtime.image("pullImage", { image }), /failed to authorize/);
    await runtime.image("pullImage", { image, auth: { username: "me", password: "pa:ss" } });
    registry.close();

    const pod = await runPod(runtime, podConfig(runtime));
    const id = await pod.run({ image });
    const log = join(pod.config.logDirectory, "c1/0.log");
    const text = () => readFileSync(log, "utf8").replace(/^\S+ \w+ F /gm, "");
    await eventually("its output", async () => existsSync(log) && /\nnew\n$/.test(text()));

    assert.match(
      text(),
      rootless ? /^uid=0/ : /^uid=1000\(web\) gid=33\(www\) groups=33\(www\),44\(more\)\n/,
    );
    assert.match(text(), /\n\/made\/for\/it\n\/home\/web b\n/);
    assert.doesNotMatch(text(), /gone|old|deep/);

    // The image's volumes start with its files, and are writable in a read-only root.
    const securityContext = { readonlyRootfs: true, runAsUser: { value: 0 } };
    const readonly = await pod.run({
      image,
      command: ["sleep", "1000"],
      linux: { securityContext },
    });
    assert.equal(
      (
        await sh(
          readonly,
          "echo a > /conf/a; echo b > /empty/b; echo c > /c; cat /empty/b /c /conf/a /conf/new",
        )
      ).out,
      "b\na\nnew",
    );

    // An image can be removed while a container uses it. Its files stay until the container is
    // removed.
    await runtime.image("removeImage", { image });
    assert.equal((await sh(id, "cat /conf/new")).out, "new");
    await runtime.call("removePodSandbox", { podSandboxId: pod.id });
  });

  test("a container can have a read-only root file system, volumes, a working directory and a user", async () => {
    const volume = join(runtime.dir, "vol");
    mkdirSync(volume, { recursive: true });
    writeFileSync(join(volume, "f"), "from volume");

    const pod = await runPod(runtime, podConfig(runtime));
    const mounts = [
      { containerPath: "/data/deep", hostPath: volume },
      { containerPath: "/etc/one file", hostPath: join(volume, "f"), readonly: true },
    ];
    const user = rootless
      ? {}
      : { runAsUser: { value: 1000 }, runAsGroup: { value: 1001 }, supplementalGroups: [2000] };
    const security = { readonlyRootfs: true, ...user };
    const id = await pod.run({
      ...busybox,
      command: ["sleep", "1000"],
      workingDir: "/data",
      mounts,
      linux: { securityContext: security },
    });

    assert.equal(
      (await sh(id, "pwd; cat deep/f '/etc/one file'")).out,
      "/data\nfrom volumefrom volume",
    );
    assert.match((await sh(id, "echo > /x")).err, /Read-only file system/);
    assert.match(
      (await sh(id, "echo > '/etc/one file'")).err,
      /Read-only file system|Permission denied/,
    );
    if (!rootless) assert.match((await sh(id, "id")).out, /uid=1000\(web\) gid=1001\(web\)/);
    assert.equal(
      (await sh(id, "echo new > /data/deep/g; cat /data/deep/g")).out,
      rootless ? "new" : "",
    );
  });

  test("root in a container can neither see nor modify the node, and neither can exec'd commands", async () => {
    const securityContext = {
      capabilities: { dropCapabilities: ["NET_RAW"] },
      maskedPaths: ["/proc/kcore", "/proc/acpi", "/proc/no-such-file"],
      readonlyPaths: ["/proc/sys"],
      seccomp: { profileType: 0 as const },
      noNewPrivs: true,
    };

    const pod = await runPod(runtime, podConfig(runtime));
    const script = "grep -E 'CapEff|CapBnd|Seccomp:|NoNewPrivs' /proc/self/status; sleep 1000";
    const id = await pod.run({
      ...busybox,
      command: ["sh", "-c", script],
      linux: { securityContext },
    });

    const log = join(pod.config.logDirectory, "c1/0.log");
    await eventually(
      "its capabilities are logged",
      async () => existsSync(log) && readFileSync(log, "utf8").includes("Seccomp"),
    );
    const own = readFileSync(log, "utf8")
      .replace(/^\S+ \w+ F /gm, "")
      .trim();
    // These are Docker's default capabilities without NET_RAW (bit 13).
    assert.equal(
      own,
      "CapEff:\t00000000a80405fb\nCapBnd:\t00000000a80405fb\nNoNewPrivs:\t1\nSeccomp:\t2",
    );
    assert.equal(
      (await sh(id, "grep -E 'CapEff|CapBnd|Seccomp:|NoNewPrivs' /proc/self/status")).out,
      own,
      "kubectl exec",
    );

    assert.equal(
      (await sh(id, "head -c 4 /proc/kcore | wc -c; ls /proc/acpi 2>/dev/null | wc -l")).out,
      "0\n0",
    );
    for (const path of ["/proc/sys/kernel/domainname", "/sys/kernel/mm/ksm/run"]) {
      assert.match((await sh(id, `echo 1 > ${path}`)).err, /Read-only file system/, path);
    }

    // Neither the old root nor another device can be reached.
    assert.equal((await sh(id, "ls /proc/1/root/")).out, (await sh(id, "ls /")).out);
    assert.match(
      (await sh(id, "busybox mount -t tmpfs x /tmp; busybox unshare --mount true")).err,
      /mount: .*not permitted|permission denied/i,
    );
    assert.notEqual((await sh(id, "busybox mknod /disk b 1 0 && head -c 1 /disk")).code, 0);
    assert.match((await sh(id, "busybox df -k /dev/shm")).out, / 65536 /);
  });

  test("a custom seccomp profile is applied, and a command that can't run is reported as runc does", async () => {
    const profile = join(runtime.dir, "profile.json");
    const syscalls = [{ names: ["mkdir", "mkdirat"], action: "SCMP_ACT_ERRNO", errnoRet: 28 }];
    writeFileSync(profile, JSON.stringify({ defaultAction: "SCMP_ACT_ALLOW", syscalls }));

    const pod = await runPod(runtime, podConfig(runtime));
    const withProfile = (localhostRef: string) => ({
      linux: { securityContext: { seccomp: { profileType: 2 as const, localhostRef } } },
    });
    const id = await pod.run({ ...busybox, command: ["sleep", "1000"], ...withProfile(profile) });
    assert.match((await sh(id, "busybox mkdir /new")).err, /No space left/);
    await assert.rejects(
      pod.run({ ...busybox, command: ["sleep", "1"], ...withProfile("/no.json") }),
      /cannot load seccomp profile "\/no.json"/,
    );

    writeFileSync(join(runtime.dir, "busybox/bin/broken"), "neither a script nor a program", {
      mode: 0o755,
    });
    assert.equal(
      (await waitForExit(runtime, await pod.run({ ...busybox, command: ["broken"] }))).exitCode,
      1,
    );
    assert.match(
      readFileSync(join(pod.config.logDirectory, "c3/0.log"), "utf8"),
      /broken.*exec format error/i,
    );
  });

  test("all processes of a container exit with it", async () => {
    const pod = await runPod(runtime, podConfig(runtime));
    const id = await pod.run({
      ...busybox,
      command: [
        "sh",
        "-c",
        "trap 'exit 0' TERM; sleep 4242 & sleep 4242 & while :; do sleep 0.02; done",
      ],
    });
    const count = () =>
      readdirSync("/proc").filter((p) => /^\d+$/.test(p) && cmdline(p) === "sleep 4242").length;
    await eventually("the children", async () => count() === 2);
    await runtime.call("stopContainer", { containerId: id, timeout: 60 });
    assert.equal((await waitForExit(runtime, id)).exitCode, 0);
    await eventually("no children", async () => count() === 0);
  });

  test("containers with a shared pid namespace see each other's processes", async () => {
    const config = podConfig(runtime, {
      linux: { securityContext: { namespaceOptions: { network: 0, pid: 0 } } },
    });
    const pod = await runPod(runtime, config);
    const part = {
      linux: { securityContext: { namespaceOptions: { network: 0 as const, pid: 0 as const } } },
    };
    await pod.run({ ...busybox, command: ["sleep", "777"], ...part });
    const id = await pod.run({ ...busybox, command: ["sleep", "888"], ...part });
    const seen = (await sh(id, "ps -o pid,args")).out;
    assert.match(seen, /1 .*pause/);
    assert.match(seen, /sleep 777/);
  });

  test("a pod in the node's network has its own IPC namespace, and its pause process reaps orphans", async () => {
    const linux = {
      securityContext: { namespaceOptions: { network: 2 as const, pid: 0 as const } },
    };
    const pod = await runPod(runtime, podConfig(runtime, { linux }));
    const start = () => pod.run({ ...busybox, command: ["sleep", "777"], linux });
    const [first, second] = [await start(), await start()];
    const readIpcNamespace = async (id: string) =>
      (await sh(id, "busybox readlink /proc/self/ns/ipc")).out;
    assert.equal(await readIpcNamespace(first), await readIpcNamespace(second));
    assert.notEqual((await readIpcNamespace(first)).trim(), readlinkSync("/proc/self/ns/ipc"));
    await sh(first, "sleep 0 &");
    const commands = async () =>
      (await sh(second, "exec ps -o comm")).out.split("\n").slice(1).join();
    await eventually(
      "only the pod's live processes",
      async () => (await commands()) === "pause,sleep,sleep,ps",
    );
  });

  test("a volume keeps the restrictions of the mount that it is on", async (t) => {
    const hostPath = join(runtime.dir, "restricted");
    mkdirSync(hostPath);
    execFileSync("mount", ["-t", "tmpfs", "-o", "nosuid,noexec", "tmpfs", hostPath]);
    t.after(() => execFileSync("umount", [hostPath]));
    execFileSync("mount", ["-o", "remount,bind,ro,nosuid,noexec", hostPath]);
    const pod = await runPod(runtime, podConfig(runtime));
    const id = await pod.run({
      ...busybox,
      command: ["sleep", "1000"],
      mounts: [{ hostPath, containerPath: "/data" }],
    });
    assert.match(
      (await sh(id, "cat /proc/self/mountinfo")).out,
      / \/data ro,nosuid,(nodev,)?noexec/,
    );
  });

  test("a stopped sandbox frees its address and its interface", async () => {
    const pod = await runPod(runtime, podConfig(runtime));
    const id = await pod.run({ ...busybox, command: ["sleep", "1000"] });
    const ip = await getIp(pod);
    const lease = join(runtime.dir, "ipam/test", ip);
    assert.ok(existsSync(lease));
    const links = () =>
      execFileSync("ip", ["-o", "link"], { encoding: "utf8" })
        .split("\n")
        .filter((l) => l.includes("veth")).length;
    const before = links();
    await runtime.call("stopPodSandbox", { podSandboxId: pod.id });
    assert.ok(!existsSync(lease));
    assert.equal(links(), before - 1);
    const { status } = await runtime.call("containerStatus", { containerId: id });
    assert.equal(status.state, ContainerState.CONTAINER_EXITED);
  });

  test("a pod keeps running when the runtime exits, and the next instance can stop it", async () => {
    const pod = await runPod(runtime, podConfig(runtime));
    const id = await pod.run({ ...busybox, command: ["sleep", "1000"] });
    const ip = await getIp(pod);
    await runtime.restart();
    assert.equal(await getIp(pod), ip);
    assert.equal((await sh(id, "echo still")).out, "still");
    await runtime.call("stopContainer", { containerId: id, timeout: 0 });
    assert.equal((await waitForExit(runtime, id)).exitCode, 137);
    await runtime.call("removePodSandbox", { podSandboxId: pod.id });
  });
}

/**
 * Returns why the test can't use iptables, or false if it can. Some user namespaces don't allow it.
 */
function noIptables(): string | false {
  return spawnSync("iptables", ["-t", "nat", "-S"]).status === 0 ? false : "needs iptables";
}

function cmdline(pid: string): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, "utf8").split("\0").join(" ").trim();
  } catch {
    return "";
  }
}
