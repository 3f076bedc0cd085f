// Mounts a real faultfs, and uses it from this process.
import assert from "node:assert/strict";
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import { connect } from "node:net";
import { constants, tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, type TestContext, test } from "node:test";
import { fuseProblem } from "@flotilla/linux/fuse/session.ts";
import { detachMount } from "@flotilla/linux/mounts.ts";
import { declare } from "@flotilla/linux/syscalls.ts";
import { IoRule } from "@flotilla/rpc/control";

const EIO = { $case: "errno", value: 5 } as const;

describe("faultfs", { skip: fuseProblem() }, () => {
  let dir = "";
  let server: ChildProcess;
  const mounted = (path = "") => join(dir, "mount", path);
  const source = (path = "") => join(dir, "source", path);

  before(async () => {
    dir = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), "faultfs-")));
    for (const path of [mounted(), source()]) fs.mkdirSync(path);
    for (const path of [dir, source()]) fs.chmodSync(path, 0o777);
    const flags = [
      `--source=${source()}`,
      `--target=${mounted()}`,
      `--socket=${dir}/socket`,
      "--container-path=/data",
    ];
    const child = spawn(process.execPath, [join(import.meta.dirname, "main.ts"), ...flags], {
      stdio: ["ignore", "pipe", "inherit"],
    });
    server = child;
    const [line] = await Promise.race([once(child.stdout, "data"), once(child, "exit")]);
    assert.equal(String(line), "\n");
  });

  after(() => {
    server.kill("SIGKILL");
    detachMount(mounted());
    fs.rmSync(dir, { recursive: true });
  });

  /** Resolves to a function that heals the fault. */
  async function inject(t: TestContext, rule: Partial<IoRule>) {
    const socket = connect(join(dir, "socket"));
    const closed = once(socket, "close");
    socket.write(`${JSON.stringify(IoRule.create({ percent: 100, ...rule }))}\n`);
    await once(socket, "data");
    const heal = async () => {
      socket.end();
      await closed;
    };
    t.after(heal);
    return heal;
  }

  function open(t: TestContext, name: string, text: string): number {
    fs.writeFileSync(mounted(name), text);
    const fd = fs.openSync(mounted(name), "r+");
    t.after(() => fs.closeSync(fd));
    return fd;
  }

  function read(fd: number): string {
    const buffer = Buffer.alloc(100);
    return buffer.toString("latin1", 0, fs.readSync(fd, buffer, 0, buffer.length, 0));
  }

  test("without a fault, it behaves like its directory", () => {
    const script = `umask 027; mkdir -p a/b; echo one >a/b/f; echo two >>a/b/f; ln a/b/f hard; ln -s a/b/f soft; mkfifo fifo
      exec 3<a/b/f; mv a c; rm c/b/f; cat hard; rm hard; cat <&3; readlink soft; rmdir c 2>&1
      touch "$(printf 'x\\377')"; truncate -s 5000 big; fallocate -l 9000 big; chmod 4751 big; touch -d @-1.5 big; touch -h -d @7 soft
      stat -c '%n %s %a %.1Y %h' big soft; echo >>big; mkdir many; (cd many; touch $(seq 200); ls | sort -u | wc -l; rm *)
      cp /bin/true program; ./program; find . -printf '%p %y %m %U %G\\n' | sort`;
    const [expected, actual] = [source("plain"), mounted("fuse")].map((cwd) => {
      fs.mkdirSync(cwd);
      fs.chmodSync(cwd, 0o777);
      return execFileSync("sh", ["-c", script], { cwd, uid: 1234, gid: 4321, encoding: "latin1" });
    });
    assert.match(String(expected), /^one\ntwo\none\ntwo\n.*big 9000 4751 -1\.5 1/s);
    assert.equal(actual, expected);
  });

  test("an append doesn't overwrite what another container has appended", (t) => {
    const fd = fs.openSync(mounted("shared.log"), "a");
    t.after(() => fs.closeSync(fd));
    fs.writeSync(fd, "one ");
    fs.appendFileSync(source("shared.log"), "two ");
    fs.writeSync(fd, "three");
    assert.equal(fs.readFileSync(source("shared.log"), "utf8"), "one two three");
    assert.equal(fs.readFileSync(mounted("shared.log"), "utf8"), "one two three");
  });

  test("a lease on a file doesn't block the file system", (t) => {
    const F_SETLEASE = 1024;
    const F_WRLCK = 1;
    const ignore = () => {};
    process.on("SIGIO", ignore);
    const fd = fs.openSync(source("leased"), "w");
    t.after(() => {
      fs.closeSync(fd);
      process.off("SIGIO", ignore);
    });
    declare("int", "fcntl", ["int", "int", "..."])(fd, F_SETLEASE, "int", F_WRLCK);
    assert.throws(() => fs.readFileSync(mounted("leased")), { code: "EAGAIN" });
  });

  test("permissions apply, including those of supplementary groups", () => {
    fs.mkdirSync(mounted("group"));
    fs.chownSync(mounted("group"), 0, 77);
    fs.chmodSync(mounted("group"), 0o2770);
    const touch = (groups: string) =>
      execFileSync("setpriv", ["--reuid=5", "--regid=6", groups, "touch", mounted("group/f")], {
        stdio: "pipe",
      });
    assert.throws(() => touch("--groups=78"), /Permission denied/);
    touch("--groups=77");
    const { uid, gid } = fs.statSync(source("group/f"));
    assert.deepEqual({ uid, gid }, { uid: 5, gid: 77 });
  });

  test("a directory that is replaced by a symlink doesn't lead out of the volume", (t) => {
    fs.mkdirSync(join(dir, "outside"));
    fs.mkdirSync(mounted("swapped"));
    const fd = fs.openSync(mounted("swapped"), "r");
    t.after(() => fs.closeSync(fd));
    fs.rmdirSync(source("swapped"));
    fs.symlinkSync(join(dir, "outside"), source("swapped"));
    assert.throws(() => fs.writeFileSync(`/proc/self/fd/${fd}/escaped`, ""), {
      errno: -constants.errno.ESTALE,
    });
    assert.deepEqual(fs.readdirSync(join(dir, "outside")), []);
  });

  test("an error hits only its methods and paths, also in open files, until it is healed", async (t) => {
    const [wal, other] = [open(t, "1.wal", "a"), open(t, "other", "a")];
    const heal = await inject(t, { path: "/data/*.wal", methods: ["fsync"], action: EIO });
    fs.writeSync(wal, "b");
    assert.throws(() => fs.fsyncSync(wal), { code: "EIO" });
    fs.fsyncSync(other);
    await heal();
    fs.fsyncSync(wal);
  });

  test("the percentage applies to each read, even of cached data", async (t) => {
    const fd = open(t, "cached", "text");
    read(fd);
    const { mtimeNs } = fs.fstatSync(fd, { bigint: true });
    await inject(t, { methods: ["read"], percent: 50, action: EIO });
    let failed = 0;
    for (let i = 0; i < 600; i++) {
      try {
        assert.equal(read(fd), "text");
      } catch (error) {
        assert.equal((error as NodeJS.ErrnoException).code, "EIO");
        failed++;
      }
    }
    // more than six standard deviations
    assert.ok(Math.abs(failed - 300) < 80, `${failed} of 600 failed`);
    assert.equal(fs.fstatSync(fd, { bigint: true }).mtimeNs, mtimeNs);
  });

  test("a delay holds up no other file, and ends when it is healed", async (t) => {
    const heal = await inject(t, {
      path: "/data/slow",
      methods: ["write"],
      action: { $case: "delayMs", value: 3_600_000 },
    });
    const file = await fs.promises.open(mounted("slow"), "w");
    const written = file.write("late").finally(() => file.close());
    fs.writeFileSync(mounted("fast"), "early");
    assert.equal(fs.readFileSync(source("slow"), "utf8"), "");
    await heal();
    await written;
    assert.equal(fs.readFileSync(source("slow"), "utf8"), "late");
  });

  test("corruption of a read is transient, and that of a write stays", async (t) => {
    const fd = open(t, "corrupted", "x");
    const action = {
      $case: "mistake",
      value: { random: false, maxOccurrences: 1, maxLength: 1 },
    } as const;
    const heal = await inject(t, { methods: ["read"], action });
    assert.equal(read(fd), "\0");
    await heal();
    assert.equal(read(fd), "x");
    await inject(t, { methods: ["write"], action });
    fs.writeSync(fd, "y", 0);
    assert.equal(fs.readFileSync(source("corrupted"), "utf8"), "\0");
  });

  test("a full disk only refuses what needs space", async (t) => {
    const fd = open(t, "full", "x");
    await inject(t, { methods: ["write"], action: { $case: "full", value: true } });
    fs.writeSync(fd, "overwritten", 0);
    assert.throws(() => fs.writeSync(fd, "appended", 4096), { code: "ENOSPC" });
    assert.equal(fs.statfsSync(mounted()).bavail, 0);
    fs.unlinkSync(mounted("full"));
  });

  test("attributes are overridden until the fault is healed", async (t) => {
    fs.writeFileSync(mounted("attributes"), "x", { mode: 0o600 });
    const stat = () => {
      const { mode, uid } = fs.statSync(mounted("attributes"));
      return [mode, uid];
    };
    const value = { numbers: { perm: 72, uid: 9 }, times: { mtime: { sec: 5, nsec: 0 } } };
    const heal = await inject(t, { action: { $case: "attributes", value } });
    assert.deepEqual(stat(), [0o100110, 9]);
    assert.equal(fs.statSync(mounted("attributes")).mtimeMs, 5000);
    await heal();
    assert.deepEqual(stat(), [0o100600, 0]);
  });
});
