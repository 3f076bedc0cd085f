// Tests the Docker engines that the nodes have under Docker Compose.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { chmodSync, rmSync } from "node:fs";
import { after, before, describe, test } from "node:test";
import { eventually } from "@flotilla/testing";
import { busyboxRootfs } from "./images.ts";
import type { ClusterUnderTest } from "./kernel-features.ts";

const BASE_IMAGE = "engine-test:1";
const NAMESPACE = "engines";

/** Its second layer deletes a file, and replaces a directory of the first. */
const DOCKERFILE = `FROM ${BASE_IMAGE}
RUN mkdir -p /app/old && echo 1 >/app/old/file && echo 1 >/app/deleted
RUN rm -r /app/old /app/deleted && mkdir /app/old && echo 2 >/app/old/new
USER 1000
CMD ["sh", "-c", "id -u; busybox find /app -type f"]`;

/**
 * Registers the tests.
 * @param started returns the cluster, once the tests run
 * @param timeoutMs how long each step may take
 */
export function dockerEngineTests(started: () => ClusterUnderTest, timeoutMs: number): void {
  const kubectl = (...args: string[]) => started().kubectl(`--namespace=${NAMESPACE}`, ...args);
  const waitFor = (condition: string, object: string) =>
    kubectl("wait", `--for=${condition}`, `--timeout=${timeoutMs}ms`, object);

  async function flotilla(...args: string[]): Promise<string> {
    const { code, stdout, stderr } = await started().tryFlotilla(args);
    assert.equal(code, 0, stdout + stderr);
    return stdout;
  }
  const onNode = (node: string, script: string) => flotilla("ssh", node, "sh", "-ec", script);
  const onFirstNode = (script: string) => onNode(started().nodes[0], script);

  async function createPod(name: string, nodeName: string, container: object): Promise<void> {
    const containers = [{ name, image: BASE_IMAGE, ...container }];
    const spec = { nodeName, terminationGracePeriodSeconds: 0, restartPolicy: "OnFailure" };
    const overrides = JSON.stringify({ spec: { ...spec, containers } });
    await kubectl("run", name, `--image=${BASE_IMAGE}`, `--overrides=${overrides}`);
  }

  /** Runs a pod to completion, and resolves to its log. */
  async function runPod(name: string, nodeName: string, container: object): Promise<string> {
    await createPod(name, nodeName, container);
    await waitFor("jsonpath={.status.phase}=Succeeded", `pod/${name}`);
    return kubectl("logs", name);
  }

  describe("each node has a Docker engine", { concurrency: 1 }, () => {
    before(async () => {
      const rootfs = busyboxRootfs();
      chmodSync(rootfs, 0o755);
      const archive = execFileSync("tar", ["-C", rootfs, "-c", "."], { maxBuffer: 2 ** 24 });
      rmSync(rootfs, { recursive: true });
      const path = await started().share("engine-test.tar", archive);
      await flotilla("image", "add", BASE_IMAGE, `--path=${path}`, "--env=PATH=/bin");

      await kubectl("create", "namespace", NAMESPACE);
      await waitFor("create", "serviceaccount/default");
      await createPod("sleeper", started().nodes[0], { command: ["sleep", "1000000"] });
      await waitFor("condition=Ready", "pod/sleeper");
    });
    after(() => kubectl("delete", "namespace", NAMESPACE, "--wait=false"));

    test("`docker ps` lists a pod, and the kubelet notices `docker kill`", async () => {
      const status = "{.status.containerStatuses[0]";
      const id = await onFirstNode("docker ps --quiet --no-trunc --filter name=k8s_sleeper_");
      const reported = await kubectl("get", "pod/sleeper", `-o=jsonpath=${status}.containerID}`);
      assert.equal(reported, `docker://${id.trim()}`);

      await onFirstNode(`docker kill ${id}`);
      await waitFor(`jsonpath=${status}.lastState.terminated.exitCode}=137`, "pod/sleeper");
      await waitFor("condition=Ready", "pod/sleeper");
    });

    test("an image that is built on a node exists only there, until it is pushed", async () => {
      const [here, there] = started().nodes;
      const registry = /^Registry: (\S+)/m.exec(await flotilla("status"))?.[1];
      const image = `${registry}/built:1`;
      await onFirstNode(`echo '${DOCKERFILE}' | docker build --quiet --tag ${image} -`);

      const expected = "1000\n/app/old/new\n";
      assert.equal(await runPod("here", here, { image, imagePullPolicy: "Never" }), expected);
      await createPod("missing", there, { image, imagePullPolicy: "Never" });
      const reason = "{.status.containerStatuses[0].state.waiting.reason}";
      await waitFor(`jsonpath=${reason}=ErrImageNeverPull`, "pod/missing");
      await kubectl("delete", "pod", "missing");

      const digest = /digest: (\S+)/.exec(await onFirstNode(`docker push ${image}`))?.[1];
      assert.equal(await runPod("there", there, { image }), expected);
      assert.equal(
        await kubectl("get", "pod/there", "-o=jsonpath={.status.containerStatuses[0].imageID}"),
        `${registry}/built@${digest}`,
      );
    });

    test("the engine loses its copy of an image that the cluster has removed", async () => {
      const there = started().nodes[1];
      const listCopies = () => onNode(there, "docker images --format {{.Repository}}");
      const image = await kubectl("get", "pod/there", "-o=jsonpath={.spec.containers[0].image}");
      await flotilla("image", "prune");
      assert.ok((await flotilla("image", "ls")).includes(image), "a pod still uses it");
      assert.match(await listCopies(), /\/built$/m);

      await flotilla("image", "rm", image);
      await kubectl("delete", "pod", "there");
      await eventually("it is gone", async () => !/built/.test(await listCopies()), timeoutMs);
    });

    test("a pod returns after the engine has lost all its data, and its old address is released", async () => {
      const getAddress = () => kubectl("get", "pod/sleeper", "-o=jsonpath={.status.podIP}");
      const before = await getAddress();
      await onFirstNode(`systemctl stop kubelet; docker rm --force $(docker ps --all --quiet)
        docker system prune --all --force; rm -r /var/lib/docker/flotilla; systemctl start kubelet`);

      const isBack = async () => /k8s_sleeper_/.test(await onFirstNode("docker ps"));
      await eventually("its container runs", isBack, timeoutMs);
      const leases = await onFirstNode("find /var/lib/kubelet/cni -name '10.*' -printf '%f\\n'");
      assert.notEqual(leases, "");
      assert.ok(!leases.split("\n").includes(before), leases);
    });

    test("`systemctl restart docker` fails if dockerd does, and else waits until it is ready", async () => {
      const output = await onFirstNode(`cd /etc/docker; cp daemon.json saved; echo { >daemon.json
        systemctl restart docker 2>&1 || echo "code $?"
        mv saved daemon.json; systemctl restart docker; docker ps >/dev/null`);
      assert.match(output, /^Job for docker.service failed because the control.*\ncode 1\n$/s);
    });

    test("a node's shutdown gives a user's own container the time to stop", async () => {
      const [node] = started().nodes;
      const script = 'trap "sleep 5; exit 7" TERM; sleep 1000000 & wait';
      await onFirstNode(`docker run --detach --name slow ${BASE_IMAGE} sh -c '${script}'`);
      await flotilla("stop", node);
      await flotilla("start", node, `--timeout=${timeoutMs / 1000}`);
      assert.equal(await onFirstNode("docker inspect --format {{.State.ExitCode}} slow"), "7\n");
    });

    test("a privileged pod can mount, but can't change the host's kernel", async () => {
      // If the kernel were writable, this would write the value that the setting already has.
      const script = `busybox mount -t tmpfs none /tmp && echo mounted
        value=$(cat /proc/sys/vm/swappiness); echo $value >/proc/sys/vm/swappiness; true`;
      const log = await runPod("privileged", started().nodes[0], {
        command: ["sh", "-c", script],
        securityContext: { privileged: true },
      });
      assert.match(log, /^mounted$/m);
      assert.match(log, /Read-only file system/);
    });

    test("a pod starts although it asks for a capability that the node lacks", async () => {
      const log = await runPod("capable", started().nodes[0], {
        command: ["grep", "CapEff", "/proc/self/status"],
        securityContext: { capabilities: { drop: ["ALL"], add: ["IPC_LOCK", "NET_ADMIN"] } },
      });
      assert.match(log, /:\s0+1000\n$/, "only NET_ADMIN is left");
    });
  });
}
