import assert from "node:assert/strict";
import { basename, dirname } from "node:path";
import { test } from "node:test";
import { loadUnit, resolveCommand, type UnitFiles } from "./unit.ts";

const UNIT = "/etc/systemd/system/kubelet.service";
const KUBEADM = {
  [UNIT]: "[Unit]\nDescription=kubelet\n[Service]\nExecStart=/usr/bin/kubelet\nRestart=always\n",
  [`${UNIT}.d/10-kubeadm.conf`]: `[Service]
# A comment
Environment="CONFIG_ARGS=--config=/a --v=2" DIR=/b
EnvironmentFile=-/etc/default/kubelet
ExecStart=
ExecStart=/usr/bin/kubelet $CONFIG_ARGS \\
  --root-dir=\${DIR} $EXTRA_ARGS`,
};

function load(more: Record<string, string> = {}) {
  const texts: Record<string, string> = { ...KUBEADM, ...more };
  const files: UnitFiles = {
    read: (path) => texts[path],
    list: (directory) =>
      Object.keys(texts)
        .filter((path) => dirname(path) === directory)
        .map((path) => basename(path)),
  };
  const unit = loadUnit("kubelet", files);
  return { unit, getArgv: () => resolveCommand(unit, files).argv };
}

test("a drop-in replaces the command, whose variables come from the unit and its files", () => {
  const common = ["/usr/bin/kubelet", "--config=/a", "--v=2", "--root-dir=/b"];
  assert.deepEqual(load().getArgv(), common);
  assert.deepEqual(load().unit.problems, []);

  for (const text of [`EXTRA_ARGS="--a=1 '--b=2 3'"`, "EXTRA_ARGS=x\nEXTRA_ARGS=--a=1 '--b=2 3'"]) {
    assert.deepEqual(load({ "/etc/default/kubelet": text }).getArgv(), [
      ...common,
      "--a=1",
      "--b=2 3",
    ]);
  }
});

test("drop-ins apply in the order of their names, and those in /etc hide those in /usr", () => {
  const vendor = "/usr/lib/systemd/system/kubelet.service.d";
  const { getArgv } = load({
    [`${vendor}/10-kubeadm.conf`]: "ExecStart=/hidden",
    [`${vendor}/20-mine.conf`]: "Environment=CONFIG_ARGS=--v=4",
    [`${UNIT}.d/30-backup.conf~`]: "ExecStart=/ignored",
  });
  assert.deepEqual(getArgv(), ["/usr/bin/kubelet", "--v=4", "--root-dir=/b"]);
});

test("a unit that systemd would refuse doesn't start, and other settings are reported", () => {
  const withDropIn = (text: string) => load({ [`${UNIT}.d/20-mine.conf`]: text });
  assert.throws(withDropIn("ExecStart=/bin/true").getArgv, /more than one ExecStart=/);
  assert.throws(withDropIn("ExecStart=").getArgv, /no ExecStart=/);
  assert.throws(withDropIn("EnvironmentFile=/missing").getArgv, /Failed to load environment files/);
  assert.match(withDropIn("MemoryMax=1G").unit.problems.join(), /doesn't support MemoryMax=1G/);
});
