// Injects three kinds of faults into a cluster with three control plane hosts, under continuous
// writes. No acknowledged write may be lost, and the cluster must say how to recover.
// `npm test -- --suite hosts` runs it. It needs root, and takes ten minutes.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { eventually } from "@flotilla/testing";
import { kubectl } from "@flotilla/testing/clients.ts";
import { failure, type Result } from "../../support/run.ts";
import { expire } from "./expire.ts";
import { type Host, Lan } from "./lan.ts";

const ENDPOINT = "cluster.test";
/** How long two hosts are partitioned. */
const PARTITION_SECONDS = Number(process.env["CUT_SECONDS"] ?? 300);
const RECOVERY_MS = 300_000;

describe("acknowledged writes in a multi-host cluster", {
  concurrency: 1,
  skip: process.getuid?.() !== 0 && "needs root",
}, () => {
  const lan = new Lan();
  const hosts = new Map<string, Host>();
  const acknowledged = new Set<string>();
  let writing = true;
  let writers: Promise<void>[] = [];
  const at = (name: string) => hosts.get(name)!;

  const success = (result: Result): string => {
    if (result.code !== 0) throw failure("command", [], result);
    return result.stdout;
  };
  const powerOn = async (name: string) => {
    hosts.set(name, await lan.addHost(name));
    await at(name).sh(`echo ${at("berlin").address} ${ENDPOINT} >>/etc/hosts`);
  };
  /** Sends a request to this host's own API server. */
  const kube = (name: string, ...args: string[]): Promise<Result> => {
    const server = `--server=https://${at(name).address}:6443`;
    return at(name).try(kubectl(), [
      "--kubeconfig=/etc/kubernetes/admin.conf",
      server,
      "--request-timeout=10s",
      ...args,
    ]);
  };
  /** Creates objects sequentially, and records which writes were acknowledged. */
  const write = async (name: string) => {
    for (let n = 0; writing; n++) {
      const object = `${name}-${n}`;
      const { code } = await kube(name, "create", "configmap", object, "--namespace=written").catch(
        () => ({ code: 1 }),
      );
      if (code === 0) {
        acknowledged.add(object);
      } else {
        await new Promise((resolve) => setTimeout(resolve, 500));
      }
    }
  };
  const missingOn = async (name: string): Promise<string[]> => {
    const before = [...acknowledged];
    const found = new Set(
      success(await kube(name, "get", "configmaps", "--namespace=written", "-o", "name"))
        .trim()
        .split("\n"),
    );
    return before.filter((object) => !found.has(`configmap/${object}`));
  };
  const assertNoLostWrites = async () => {
    const before = acknowledged.size;
    await eventually(
      "further writes are acknowledged",
      () => acknowledged.size > before + 5,
      RECOVERY_MS,
    );
    for (const name of hosts.keys()) {
      const missing = await eventually(
        `the API server of ${name} responds`,
        () => missingOn(name),
        RECOVERY_MS,
      );
      assert.deepEqual(missing, [], `${name} lacks acknowledged objects`);
    }
  };

  before(async () => {
    for (const name of ["berlin", "madrid", "paris"]) await powerOn(name);
    const printed = success(
      await at("berlin").flotilla("init", "--control-plane-endpoint", ENDPOINT, "--upload-certs"),
    );
    const command = /^ *flotilla (join (?:.*\\\n)*.*--certificate-key \S+)/m
      .exec(printed)![1]!
      .replaceAll("\\\n", "")
      .split(/\s+/);
    for (const name of ["madrid", "paris"]) success(await at(name).flotilla(...command));
    success(await kube("berlin", "create", "namespace", "written"));
    writers = [...hosts.keys()].map(write);
  });
  after(async () => {
    writing = false;
    await lan.destroy();
    await Promise.all(writers);
  });

  test(`survive a partition of two hosts for ${PARTITION_SECONDS} s`, async () => {
    success(
      await at("berlin").flotilla(
        "chaos",
        "inject",
        "partition",
        "berlin",
        "madrid",
        "--for",
        `${PARTITION_SECONDS}s`,
      ),
    );
    const before = acknowledged.size;
    await eventually("writes continue", () => acknowledged.size > before + 5);
    await eventually(
      "the link works again",
      () => at("berlin").sh(`busybox ping -c 1 -W 2 ${at("madrid").address}`),
      PARTITION_SECONDS * 1000 + RECOVERY_MS,
    );
    await assertNoLostWrites();
  });

  test("survive the loss of a host", async () => {
    at("paris").powerOff();
    const before = acknowledged.size;
    await eventually("writes continue", () => acknowledged.size > before + 5, RECOVERY_MS);
    await eventually(
      "status names the host",
      async () =>
        /^Warning: paris has stopped reporting/m.test(
          success(await at("berlin").flotilla("status")),
        ),
      RECOVERY_MS,
    );
  });

  test("are all on a host that returns with expired certificates, once its recovery instructions are followed", async () => {
    await powerOn("paris");
    const paris = at("paris");
    for (const name of [
      "apiserver",
      "apiserver-kubelet-client",
      "apiserver-etcd-client",
      "etcd/server",
      "etcd/peer",
    ]) {
      await expire(paris, name);
    }
    await paris.sh(
      "nohup /var/lib/flotilla/install/bin/node /var/lib/flotilla/install/dist/bootstrap.mjs >/dev/null 2>&1 </dev/null &",
    );
    const advice = await eventually("the host says what to do", async () => {
      const { stdout, stderr } = await paris.flotilla("certs", "check-expiration");
      return /Renew them, and restart what uses them: flotilla (.*)$/m.exec(stdout + stderr)?.[1];
    });
    success(await paris.flotilla(...advice.split(" ")));
    await assertNoLostWrites();
  });
});
