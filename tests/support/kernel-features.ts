// Tests whatever needs an optional feature of the kernel (docs/reference/kernel.md). They run where
// the features that Docker Desktop lacks have been taken away.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { eventually } from "@flotilla/testing";
import { busyboxRootfs } from "./images.ts";
import type { Result } from "./run.ts";

export interface ClusterUnderTest {
  /** The names of two nodes. */
  nodes: readonly [string, string];
  tryFlotilla(args: string[]): Promise<Pick<Result, "code" | "stdout" | "stderr">>;
  kubectl(...args: string[]): Promise<string>;
  /** Writes a file that `flotilla` can read, and resolves to the path by which it knows it. */
  share(name: string, content: Buffer | string): Promise<string>;
}

const IMAGE = "kernel-test:1";
const NAMESPACE = "kernel";
const DAY_MS = 86_400_000;

/** Serves the client's address at /cgi-bin/client. */
const SERVER = `mkdir -p /www/cgi-bin
printf '#!/bin/sh\\necho; echo $REMOTE_ADDR' >/www/cgi-bin/client; chmod +x /www/cgi-bin/client
exec httpd -f -p 0.0.0.0:8080 -h /www`;

const buildPod = (name: string, nodeName: string) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name, labels: { app: name === "client" ? "client" : "web" } },
  spec: {
    nodeName,
    terminationGracePeriodSeconds: 0,
    volumes: [{ name: "data", emptyDir: {} }],
    containers: [
      {
        name: "main",
        image: IMAGE,
        command: ["sh", "-c", SERVER],
        volumeMounts: [{ name: "data", mountPath: "/data" }],
        securityContext: { capabilities: { add: ["NET_ADMIN", "NET_RAW"] } },
      },
    ],
  },
});

const selectPod = (name: string) => ({ mode: "all", selector: { pods: { [NAMESPACE]: [name] } } });

/**
 * Registers the tests. They use three pods: `client` and `near` on one node, `far` on the other.
 * @param started returns the cluster, once the tests run
 * @param timeoutMs how long each step may take
 */
export function kernelFeatureTests(started: () => ClusterUnderTest, timeoutMs: number): void {
  const kubectl = (...args: string[]) => started().kubectl(`--namespace=${NAMESPACE}`, ...args);
  const waitFor = (condition: string, ...objects: string[]) =>
    kubectl("wait", `--for=${condition}`, `--timeout=${timeoutMs}ms`, ...objects);
  const shell = async (pod: string, script: string) =>
    (await kubectl("exec", pod, "--", "sh", "-c", `{ ${script}; } 2>&1; true`)).trim();
  const getAddress = (pod: string) => kubectl("get", "pod", pod, "-o=jsonpath={.status.podIP}");
  const request = (address: string) =>
    shell("client", `busybox timeout 3 wget -qO- http://${address}/cgi-bin/client`);
  const ping = async (pod: string, flags: string) =>
    shell("client", `busybox ping -q ${flags} ${await getAddress(pod)}`);

  async function flotilla(...args: string[]): Promise<string> {
    const { code, stdout, stderr } = await started().tryFlotilla(args);
    assert.equal(code, 0, stdout + stderr);
    return stdout;
  }

  /** Creates an object. Disposing of the result deletes it. */
  async function create(object: object): Promise<AsyncDisposable> {
    const directory = mkdtempSync(join(tmpdir(), "flotilla-kernel-"));
    try {
      writeFileSync(join(directory, "object.json"), JSON.stringify(object));
      const name = (await kubectl("create", "-o=name", "-f", directory)).trim();
      return { [Symbol.asyncDispose]: async () => void (await kubectl("delete", name)) };
    } finally {
      rmSync(directory, { recursive: true });
    }
  }

  async function inject(kind: string, spec: object): Promise<AsyncDisposable> {
    const metadata = { name: "fault" };
    const fault = await create({ apiVersion: "chaos-mesh.org/v1alpha1", kind, metadata, spec });
    await waitFor("condition=AllInjected", `${kind}/fault`);
    return fault;
  }

  describe("without the kernel features that Docker Desktop lacks", { concurrency: 1 }, () => {
    before(async () => {
      const rootfs = busyboxRootfs();
      chmodSync(rootfs, 0o755);
      const archive = execFileSync("tar", ["-C", rootfs, "-c", "."], { maxBuffer: 2 ** 24 });
      rmSync(rootfs, { recursive: true });
      const path = await started().share("busybox.tar", archive);
      await flotilla("image", "add", IMAGE, `--path=${path}`, "--env=PATH=/bin");
      await flotilla("chaos", "install");

      await kubectl("create", "namespace", NAMESPACE);
      await waitFor("create", "serviceaccount/default");
      await kubectl("create", "service", "clusterip", "web", "--tcp=80:8080");
      const [here, there] = started().nodes;
      await create(buildPod("client", here));
      await create(buildPod("near", here));
      await create(buildPod("far", there));
      await waitFor("condition=Ready", "pod/client", "pod/near", "pod/far");
    });
    after(() => kubectl("delete", "namespace", NAMESPACE, "--wait=false"));

    test("doctor finds what the cluster needs", async () => {
      assert.match(await flotilla("doctor"), /✓ kernel-features/);
    });

    test("the endpoints of a Service see the client's address", async () => {
      const client = await getAddress("client");
      const areAllRight = async () => {
        const script = "for i in $(seq 12); do wget -qO- http://web/cgi-bin/client; done";
        return (await shell("client", script)) === Array(12).fill(client).join("\n");
      };
      await eventually("twelve requests do", areAllRight, timeoutMs);
    });

    test("a NetworkPolicy holds within a node, between nodes, and against a forged address", async () => {
      const client = await getAddress("client");
      const servers = [await getAddress("near"), await getAddress("far")];
      const countReached = async () => {
        const replies = await Promise.all(servers.map((address) => request(`${address}:8080`)));
        return replies.filter((reply) => reply === client).length;
      };

      // Policies let the packets of nodes through. The replies go elsewhere, so `near` counts.
      const node = await kubectl("get", "pod", "far", "-o=jsonpath={.status.hostIP}");
      const countPings = () => shell("near", "grep ^Icmp: /proc/net/snmp | tail -n 1");
      const doesForgedPingArrive = async () => {
        const before = await countPings();
        await shell("client", `ip address add ${node}/32 dev eth0`);
        await ping("near", `-c 1 -W 1 -I ${node}`);
        await shell("client", `ip address del ${node}/32 dev eth0`);
        return (await countPings()) !== before;
      };

      assert.equal(await countReached(), 2);
      assert.equal(await doesForgedPingArrive(), true);
      {
        await using _policy = await create({
          apiVersion: "networking.k8s.io/v1",
          kind: "NetworkPolicy",
          metadata: { name: "deny" },
          spec: { podSelector: { matchLabels: { app: "web" } }, policyTypes: ["Ingress"] },
        });
        await eventually("no pod responds", async () => (await countReached()) === 0, timeoutMs);
        assert.equal(await doesForgedPingArrive(), false);
        assert.doesNotMatch(await kubectl("get", "events"), /NotEnforced/);
      }
      await eventually("both respond again", async () => (await countReached()) === 2, timeoutMs);
    });

    test("a delay and a DNS fault work on one pod at once", async () => {
      await using _delay = await inject("NetworkChaos", {
        ...selectPod("client"),
        action: "delay",
        delay: { latency: "200ms" },
      });
      await using _dns = await inject("DNSChaos", {
        ...selectPod("client"),
        action: "error",
        patterns: ["web.*"],
      });
      const summary = await ping("far", "-c 1");
      assert.ok(Number(/min\/avg\/max = ([\d.]+)/.exec(summary)?.[1]) >= 200, summary);
      assert.match(await shell("client", "nslookup web.kernel.svc.cluster.local."), /SERVFAIL/);
      const other = await shell("client", "nslookup kubernetes.default.svc.cluster.local.");
      assert.match(other, /^Name:\s+kubernetes/m);
    });

    test("a node loses the given share of its packets", async () => {
      const [here, there] = started().nodes;
      await using _loss = await inject("PhysicalMachineChaos", {
        mode: "all",
        address: [here],
        action: "network-loss",
        "network-loss": { percent: "20", direction: "to", address: [there] },
      });
      const summary = await ping("far", "-c 400 -i 0.005 -W 1");
      // The standard deviation is 2, so a correct fault misses this less than once in 10^8.
      const percent = Number(/(\d+)% packet loss/.exec(summary)?.[1]);
      assert.ok(percent >= 7 && percent <= 35, summary);
    });

    test("an HTTP fault replaces a response", async () => {
      await using _fault = await inject("HTTPChaos", {
        ...selectPod("near"),
        port: 8080,
        target: "Response",
        replace: { code: 503 },
      });
      assert.match(await request(`${await getAddress("near")}:8080`), /503/);
    });

    test("a disk fault fails a write", async () => {
      const spec = { ...selectPod("far"), action: "fault", errno: 5, volumePath: "/data" };
      await using _fault = await inject("IOChaos", spec);
      assert.match(await shell("far", "touch /data/file"), /Input\/output error/);
    });

    test("a clock fault changes a server's time", {
      skip: process.arch !== "x64" && "clock faults need x86-64",
    }, async () => {
      await using _fault = await inject("TimeChaos", { ...selectPod("near"), timeOffset: "-48h" });
      const url = `http://${await getAddress("near")}:8080/index.html`;
      await shell("near", "echo hello >/www/index.html");
      const date = /Date: (.*)/.exec(await shell("client", `wget -SqO- ${url}`))?.[1] ?? "";
      assert.ok(Date.parse(date) < Date.now() - DAY_MS, date);
    });

    test("a stress fault uses the memory of a container", async () => {
      const stressors = { memory: { workers: 1, size: "40MB" } };
      await using _fault = await inject("StressChaos", { ...selectPod("near"), stressors });
      const files = "/sys/fs/cgroup/memory.current /sys/fs/cgroup/memory/memory.usage_in_bytes";
      const isUsed = async () => Number(await shell("near", `cat ${files} 2>/dev/null`)) > 40e6;
      await eventually("its cgroup counts the memory", isUsed, timeoutMs);
    });

    test("a pod doesn't respond while it is paused, or has failed", async () => {
      const address = `${await getAddress("near")}:8080`;
      const responds = async () => (await request(address)) === (await getAddress("client"));
      for (const action of ["pod-pause", "pod-failure"]) {
        {
          await using _fault = await inject("PodChaos", { ...selectPod("near"), action });
          assert.equal(await responds(), false, action);
        }
        await eventually(`it responds after the ${action}`, responds, timeoutMs);
      }
    });

    test("a node neither responds in a partition, nor without power", async () => {
      const [here, there] = started().nodes;
      const address = await kubectl("get", "pod", "client", "-o=jsonpath={.status.hostIP}");
      /** Resolves to curl's error, or to "" if the kubelet responds. */
      const reach = async (seconds: number) => {
        const curl = `curl -ksS -o /dev/null --max-time ${seconds} https://${address}:10250`;
        const ssh = ["ssh", there, "sh", "-c", curl];
        const { code, stdout, stderr } = await started().tryFlotilla(ssh);
        return code === 0 ? "" : stdout + stderr || `exit code ${code}`;
      };
      const timeoutSeconds = timeoutMs / 1000;
      assert.equal(await reach(timeoutSeconds), "");

      await flotilla("chaos", "inject", "partition", here, there, "--for=30m");
      assert.match(await reach(5), /^curl: \(28\)/);
      await flotilla("chaos", "stop", "--all");
      assert.equal(await reach(timeoutSeconds), "");

      await flotilla("kill", here);
      assert.match(await reach(5), /^curl: \((7|28)\)/);
      await flotilla("start", here, `--timeout=${timeoutSeconds}`);
      assert.equal(await reach(timeoutSeconds), "");
    });

    test("`check` finds that a single replica fails requests when it crashes", async () => {
      const dryRun = ["--dry-run=client", "-o=yaml"];
      const command = ["--", "sh", "-c", "echo hi >/www/index.html; exec httpd -f -h /www"];
      const { kubectl } = started();
      const manifests = [
        await kubectl("create", "deployment", "web", `--image=${IMAGE}`, ...dryRun, ...command),
        await kubectl("create", "service", "clusterip", "web", "--tcp=80:80", ...dryRun),
      ];
      const path = await started().share("web.yaml", manifests.join("---\n"));
      const flags = ["--scenario=crash", "--no-proof", `--timeout=${timeoutMs / 1000}`];
      const { code, stdout, stderr } = await started().tryFlotilla(["check", path, ...flags]);
      assert.equal(code, 1, stdout + stderr);
      assert.match(stdout, /single-replica \(web\)/);
    });
  });
}
