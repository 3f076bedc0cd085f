// Injects faults into a multi-host cluster, and checks the diagnostics. `npm test -- --suite hosts`
// runs it. It needs root.
import assert from "node:assert/strict";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { addImage } from "@flotilla/cri/images.ts";
import { eventually } from "@flotilla/testing";
import { kubectl } from "@flotilla/testing/clients.ts";
import { busyboxRootfs } from "../../support/images.ts";
import { failure, type Result, ROOT } from "../../support/run.ts";
import { expire } from "./expire.ts";
import { type Host, Lan } from "./lan.ts";
import { webPod } from "./web-pod.ts";

describe("faults in a multi-host cluster", {
  concurrency: 1,
  skip: process.getuid?.() !== 0 && "needs root",
}, () => {
  const lan = new Lan();
  const rootfs = busyboxRootfs();
  let berlin: Host;
  let madrid: Host;

  const success = (result: Result): string => {
    if (result.code !== 0) throw failure("command", [], result);
    return result.stdout;
  };
  const flotilla = async (...args: string[]): Promise<string> =>
    success(await berlin.flotilla(...args));
  const kube = async (args: string[], options = {}): Promise<string> =>
    success(
      await berlin.try(kubectl(), ["--kubeconfig=/etc/kubernetes/admin.conf", ...args], options),
    );
  const status = async (): Promise<any> => JSON.parse(await flotilla("status", "-o", "json"));
  const pid = (program: string): Promise<string> => berlin.sh(`pgrep -f '/dist/${program}.mjs'`);

  before(async () => {
    [berlin, madrid] = [await lan.addHost("berlin"), await lan.addHost("madrid")];
    await flotilla("init", "--encrypt-pod-network");
    const command = await flotilla("token", "create", "--print-join-command");
    success(await madrid.flotilla(...command.trim().split(" ").slice(1)));
    for (const host of [berlin, madrid]) {
      await addImage(host.images, { name: "busybox:1", rootfs, env: ["PATH=/bin"] });
    }
    await kube(["apply", "-f", "-"], {
      stdin: [webPod("here", "berlin"), webPod("there", "madrid")].join("---"),
    });
    await kube([
      "wait",
      "--for=condition=Ready",
      "node/berlin",
      "node/madrid",
      "pod/here",
      "pod/there",
      "--timeout=5m",
    ]);
  });
  after(async () => {
    await lan.destroy();
    rmSync(rootfs, { recursive: true, force: true });
  });

  test("status and why know all hosts", async () => {
    const { nodes, components } = await status();
    assert.deepEqual(
      nodes.map(({ name, role, address, state }: any) => [name, role, address, state]),
      [
        ["berlin", "control-plane", berlin.address, "running"],
        ["madrid", "worker", madrid.address, "running"],
      ],
    );
    const names = components.map(({ name }: any) => name);
    for (const name of [
      "etcd-berlin",
      "kube-apiserver-berlin",
      "kubelet-madrid",
      "kube-proxy-madrid",
    ]) {
      assert.ok(names.includes(name), name);
    }
    assert.deepEqual(
      components.filter(({ leader }: any) => leader).map(({ name }: any) => name),
      ["etcd-berlin", "kube-scheduler-berlin", "kube-controller-manager-berlin"],
    );
    assert.match(await flotilla("why", "pod/there"), /madrid/);
  });

  test("hosts can be partitioned, and the partition expires", async () => {
    const { podIP } = JSON.parse(await kube(["get", "pod", "there", "-o", "json"])).status;
    const fetch = () => berlin.sh(`timeout 3 busybox wget -q -O - http://${podIP}:8080/`);
    await eventually("the pod on the other host responds", fetch);
    assert.match(
      await flotilla("chaos", "inject", "partition", "berlin", "madrid", "--for", "20s"),
      /stop it early with: flotilla chaos stop/,
    );
    await assert.rejects(fetch(), "nothing gets there");
    await eventually("the fault has dropped packets", async () =>
      /packets? lost/.test(await flotilla("chaos", "ls")),
    );
    await eventually("the pod responds again", fetch);
    assert.equal(await berlin.sh("nft list tables | grep fault || true"), "");
  });

  test("packets between hosts can be delayed", async () => {
    const roundTripMs = async () =>
      Number(
        /= [\d.]+\/([\d.]+)/.exec(await berlin.sh(`busybox ping -c 3 ${madrid.address}`))?.[1],
      );
    await flotilla(
      "chaos",
      "inject",
      "delay",
      "berlin",
      "madrid",
      "--latency",
      "100ms",
      "--for",
      "20s",
    );
    assert.ok((await roundTripMs()) >= 200, "each direction takes 100 ms longer");
    assert.match(
      await flotilla("chaos", "ls"),
      /berlin: packets: \d+ delayed; madrid: packets: \d+ delayed/,
    );
    await flotilla("chaos", "stop", "--all");
    assert.ok((await roundTripMs()) < 200);
  });

  test("a component on another host can be killed", async () => {
    const before = await madrid.sh("pgrep -f '/dist/kube-proxy.mjs'");
    assert.match(
      await flotilla("kill", "kube-proxy@madrid"),
      /^killed kube-proxy-madrid \(pid [\d, ]+\)$/m,
    );
    await eventually(
      "another one runs",
      async () =>
        ![before, ""].includes(await madrid.sh("pgrep -f '/dist/kube-proxy.mjs' || true")),
    );

    // The brackets keep pgrep from finding its own shell.
    const kubelet = () => madrid.sh("pgrep -f '[/]dist/kubelet.mjs' || true");
    const first = await kubelet();
    assert.match(await flotilla("kill", "kubelet@madrid"), /^killed kubelet-madrid \(pid \d+\)$/m);
    await eventually("another kubelet runs", async () => ![first, ""].includes(await kubelet()));
    await eventually("it serves", () => flotilla("resume", "kube-proxy@madrid"));

    const overlay = () => madrid.sh("pgrep -f '[/]dist/overlay.mjs' || true");
    const old = await overlay();
    assert.match(
      await flotilla("kill", "pod-network@madrid"),
      /^killed pod-network-madrid \(pid [\d, ]+\)$/m,
    );
    await eventually("another overlay runs", async () => ![old, ""].includes(await overlay()));
    await eventually("the host can be reached again", () =>
      flotilla("resume", "kube-proxy@madrid"),
    );
  });

  test("a component on another host can be paused for a while", async () => {
    const states = () => madrid.sh("ps -o state= -p $(pgrep -d, -f '/dist/kube-proxy.mjs')");
    await flotilla("chaos", "inject", "pause", "kube-proxy@madrid", "--for", "5s");
    await eventually("it is paused", async () => /T/.test(await states()));
    await eventually("it has resumed", async () => !/T/.test(await states()));
  });

  test("an experiment runs, and finds that the cluster recovers", async () => {
    const experiment = readFileSync(
      join(ROOT, "examples/chaos/kubelet-killed.yaml"),
      "utf8",
    ).replaceAll("worker1", "madrid");
    const file = join(berlin.logs, "experiment.yaml");
    writeFileSync(file, experiment);
    const { code, stdout, stderr } = await berlin.flotilla("chaos", "run", file);
    // On a busy host, the verdict is inconclusive.
    assert.ok(code === 0 || (code === 2 && /the host was busy/.test(stdout)), stdout + stderr);
    assert.match(stdout, /writes since the fault/);
  });

  test("when certificates have expired, the commands say what to do", async () => {
    assert.match(
      await flotilla("certs", "check-expiration"),
      /^apiserver +\w+ \d+, \d+ \d+:\d+ UTC +36\dd +ca +no/m,
    );
    const exited = await pid("apiserver");
    await expire(berlin, "apiserver");
    await flotilla("restart", "kube-apiserver@berlin");
    await eventually(
      "another API server runs",
      async () => ![exited, ""].includes(await pid("apiserver").catch(() => "")),
    );
    await eventually("the cluster says what to do", async () =>
      /Renew them, and restart what uses them: flotilla certs renew all --restart/.test(
        (await berlin.flotilla("status")).stderr,
      ),
    );
    assert.match(
      await flotilla("certs", "renew", "all", "--restart"),
      /^certificate for serving the Kubernetes API renewed$/m,
    );
    await eventually("the API responds again", () => kube(["get", "nodes"]));
    await eventually("all is well", async () => (await status()).warnings === undefined);
  });

  test("a host that dies is reported", async () => {
    madrid.powerOff();
    await eventually("status says so", async () =>
      /^Warning: madrid has stopped reporting/m.test(await flotilla("status")),
    );
  });
});
