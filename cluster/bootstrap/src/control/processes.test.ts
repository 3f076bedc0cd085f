import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, rmdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { test } from "node:test";
import { shellQuote } from "@flotilla/base";
import { until } from "@flotilla/testing";
import { signalCommand } from "./processes.ts";

const HIERARCHY = ["/sys/fs/cgroup/cpu", "/sys/fs/cgroup"].find((directory) => existsSync(join(directory, "cgroup.procs")));
const skip = process.getuid?.() !== 0 || !HIERARCHY ? "needs root and cgroups" : false;

test("of all processes named etcd, only those of the cluster's component get the signal", { skip }, async (t) => {
  const dist = mkdtempSync(join(tmpdir(), "flotilla-dist-"));
  const cgroup = join(HIERARCHY!, `${basename(dist)}-pod0a1b2c3d_0000_4000_8000_0123456789ab`);
  mkdirSync(cgroup);
  t.after(async () => {
    rmSync(dist, { recursive: true });
    await until(() => rmdirSync(cgroup));
  });
  const signal = signalCommand("CONT", { component: "etcd", podUid: "0a1b2c3d-0000-4000-8000-0123456789ab" }, dist);
  // The script runs in its own PID namespace, so all its processes exit with it.
  const script = `
start() { # LABEL NAME [COMMAND…]
  label=$1 name=$2; shift 2
  "$@" bash -c 'exec -a "$0" sleep 1000' "$name" &
  while [ "$(cat /proc/$!/comm)" != sleep ]; do sleep 0.01; done
  echo "$! $label"
}
start "the user's" /usr/bin/etcd
start "another checkout's" "node /home/user/dist/etcd.mjs"
start "a nested cluster's" "node ${dist}/etcd.mjs" unshare --mount sh -c 'mount -t tmpfs none ${dist} && exec "$@"' sh
start installed "node ${dist}/etcd.mjs"
start "in the pod" etcd
echo $! >${cgroup}/cgroup.procs
echo ===
${signal.map(shellQuote).join(" ")}`;
  const { stdout, stderr } = spawnSync("unshare", ["--pid", "--fork", "--mount-proc", "sh", "-ec", script], { encoding: "utf8" });
  const [started = "", signaled = ""] = stdout.split("===\n");
  const pids = signaled.split("\n");
  const labels = [...started.matchAll(/^(\d+) (.*)$/gm)].filter(([, pid]) => pids.includes(pid!)).map(([, , label]) => label);
  assert.deepEqual(labels, ["installed", "in the pod"], stderr);
});
