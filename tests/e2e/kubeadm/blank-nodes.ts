// Builds a cluster on blank nodes, with what a student would type.
import assert from "node:assert/strict";
import { dirname } from "node:path";
import { test } from "node:test";
import { POD_NETWORK_MANIFEST } from "@flotilla/cluster-spec";
import type { StatusReply } from "@flotilla/rpc/control";
import { eventually } from "@flotilla/testing";
import { kubectl as findKubectl } from "@flotilla/testing/clients.ts";
import type { TestCluster } from "../../support/cluster.ts";
import { BUSYBOX } from "../../support/images.ts";
import { type Result, run } from "../../support/run.ts";

const WEB = `
apiVersion: v1
kind: Pod
metadata: {name: web, labels: {app: web}}
spec:
  nodeSelector: {kubernetes.io/hostname: worker1}
  terminationGracePeriodSeconds: 0
  containers: [{name: web, image: "${BUSYBOX}", command: [sh, -c, "echo hello >/www/index.html; httpd -f -h /www"]}]
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{port: 80}]}
---
apiVersion: v1
kind: Pod
metadata: {name: client}
spec:
  nodeSelector: {kubernetes.io/hostname: cp1}
  tolerations: [{operator: Exists}]
  terminationGracePeriodSeconds: 0
  containers: [{name: client, image: "${BUSYBOX}", command: [sleep, "8888"]}]
`;

/** Runs `flotilla` for a cluster. */
export type RunFlotilla = (args: string[], stdin?: string) => Promise<Result>;

/** Nodes get the kubectl that `flotilla up` finds. */
export const runOn =
  (cluster: TestCluster): RunFlotilla =>
  (args, stdin) => {
    const env = {
      ...cluster.environment,
      PATH: `${dirname(findKubectl())}:${process.env["PATH"]}`,
    };
    // The other commands select the only cluster.
    const name = args[0] === "up" ? [`--name=${cluster.name}`] : [];
    return run(...cluster.command([...args, ...name]), { stdin, env });
  };

export function createShells(tryFlotilla: RunFlotilla) {
  const succeed = async (args: string[], stdin?: string) => {
    const { code, stdout, stderr } = await tryFlotilla(args, stdin);
    assert.equal(code, 0, `flotilla ${args.join(" ")}: ${stdout}${stderr}`);
    return stdout;
  };
  const flotilla = (...args: string[]) => succeed(args);
  const on = (node: string, script: string, stdin?: string) =>
    succeed(["ssh", node, script], stdin);
  const status = async (): Promise<StatusReply> =>
    JSON.parse(await flotilla("status", "-o", "json"));
  const getRoles = async () =>
    Object.fromEntries((await status()).nodes.map(({ name, role }) => [name, role]));

  return {
    flotilla,
    on,
    status,
    /** Runs kubectl on cp1. */
    kubectl: (args: string, stdin?: string) => on("cp1", `kubectl ${args}`, stdin),
    /** Resolves to the error output of a command that must fail. */
    async fail(...args: string[]) {
      const { code, stdout, stderr } = await tryFlotilla(args);
      assert.notEqual(code, 0, stdout);
      return stderr;
    },
    becomes: (node: string, role: string) =>
      eventually(`${node} is ${role}`, async () => (await getRoles())[node] === role),
  };
}

/** Runs `kubeadm init` on cp1, and sets up its kubectl. Resolves to the output. */
export async function init(tryFlotilla: RunFlotilla, flags = ""): Promise<string> {
  const { on, becomes } = createShells(tryFlotilla);
  const output = await on(
    "cp1",
    `kubeadm init --apiserver-advertise-address $(hostname -i) ${flags}`,
  );
  await on("cp1", "mkdir -p $HOME/.kube && cp /etc/kubernetes/admin.conf $HOME/.kube/config");
  await becomes("cp1", "control-plane");
  return output;
}

/** Runs a client on cp1 and a server on worker1, and waits until the client reaches its Service. */
export async function expectService(tryFlotilla: RunFlotilla): Promise<void> {
  const { kubectl } = createShells(tryFlotilla);
  await kubectl("wait --for=create serviceaccount/default --timeout=2m");
  await kubectl("apply -f -", WEB);
  await kubectl("wait --for=condition=Ready pod/web pod/client --timeout=2m");
  await eventually(
    "the Service responds",
    async () => (await kubectl("exec client -- busybox timeout 3 wget -qO- web")) === "hello\n",
  );
}

/**
 * Registers tests that make a cluster of cp1 and worker1. They must run one at a time.
 * @param addImage gives the nodes the image BUSYBOX
 */
export function buildCluster(
  tryFlotilla: RunFlotilla,
  addImage: () => Promise<unknown>,
  getInitFlags = async () => "",
): void {
  const { on, kubectl, fail, becomes } = createShells(tryFlotilla);

  test("a blank node has no keys, no kubelet and no access to a cluster", async () => {
    const found =
      "find /etc/kubernetes /var/lib/kubelet -type f; systemctl is-active kubelet || true";
    assert.equal(await on("cp1", found), "inactive\n");
    assert.match(await fail("kubeconfig"), /run kubeadm init on one of them/);
    assert.match(
      await fail("ssh", "cp1", "kubeadm init --pod-network-cidr 10.5.0.0/16"),
      /--pod-network-cidr must be .* networking.podSubnet/,
    );
  });

  test("after init and join, nodes are NotReady until they have a pod network", async () => {
    const output = await init(tryFlotilla, await getInitFlags());
    await on("worker1", output.slice(output.lastIndexOf("kubeadm join")));
    await becomes("worker1", "worker");

    await kubectl("wait --for=create node/worker1 --timeout=2m");
    const messages = `get nodes -o 'jsonpath={.items[*].status.conditions[?(@.type=="Ready")].message}'`;
    await eventually(
      "both nodes miss the network",
      async () => (await kubectl(messages)).match(/network not ready/g)?.length === 2,
    );
    assert.equal(await on("worker1", "find /etc/kubernetes /run/flotilla/node/ -name '*.key'"), "");

    await kubectl(`apply -f ${POD_NETWORK_MANIFEST}`);
    await kubectl("wait --for=condition=Ready nodes --all --timeout=2m");
  });

  test("a pod reaches a Service on the other node by its name", async () => {
    await addImage();
    await expectService(tryFlotilla);
  });
}
