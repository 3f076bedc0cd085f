// Tests a multi-host cluster, as described in docs/guides/multi-host.md.
// `npm test -- --suite hosts` runs it. It needs root.
import assert from "node:assert/strict";
import { chmodSync, rmSync } from "node:fs";
import { after, before, describe, test } from "node:test";
import { addImage } from "@flotilla/cri/images.ts";
import { eventually } from "@flotilla/testing";
import { kubectl } from "@flotilla/testing/clients.ts";
import { busyboxRootfs } from "../../support/images.ts";
import { failure, type Result } from "../../support/run.ts";
import { type Host, Lan } from "./lan.ts";
import { webPod } from "./web-pod.ts";

describe("a multi-host cluster", {
  concurrency: 1,
  skip: process.getuid?.() !== 0 && "needs root",
}, () => {
  const lan = new Lan();
  const rootfs = busyboxRootfs();
  chmodSync(rootfs, 0o755);
  let control: Host;
  let worker: Host;
  let clean: string[];
  /** The arguments of the join command that `init` printed. */
  let command: string[] = [];

  before(async () => {
    [control, worker] = [await lan.addHost("berlin"), await lan.addHost("madrid")];
    // `reset` must keep these, although they are where kubeadm and Flotilla have their own.
    await worker.sh(`for file in /var/lib/etcd/db /var/lib/kubelet/.keep /var/lib/flotilla/dev/cluster.json /etc/kubernetes/pki/mine.key; do
  mkdir -p $(dirname $file); echo mine >$file
done
nft add table ip flotilla-mine`);
    clean = await worker.traces();
  });
  after(async () => {
    await lan.destroy();
    rmSync(rootfs, { recursive: true, force: true });
  });

  const success = (result: Result): string => {
    if (result.code !== 0) throw failure("flotilla", [], result);
    return result.stdout;
  };
  const kube = async (...args: string[]): Promise<string> => {
    return success(
      await control.try(kubectl(), ["--kubeconfig=/etc/kubernetes/admin.conf", ...args]),
    );
  };
  const get = async (...args: string[]): Promise<any> =>
    JSON.parse(await kube("get", ...args, "-o", "json"));
  const isReady = ({ status }: any): boolean =>
    status.conditions.some(({ type, status }: any) => type === "Ready" && status === "True");
  const fetchFrom = (pod: string, url: string) =>
    kube("exec", pod, "--", "wget", "-q", "-O", "-", url);

  test("init makes the first host a control plane, and prints the command for the others", async () => {
    const printed = success(await control.flotilla("init"));
    assert.match(printed, /^\[init\] Using Kubernetes version: v1\.36/);
    assert.match(printed, /Your Kubernetes control-plane has initialized successfully!/);
    const text =
      /^flotilla (join 10\.61\.1\.2:6443 --token \S+ \\\n\t--discovery-token-ca-cert-hash sha256:[0-9a-f]{64})$/m.exec(
        printed,
      );
    assert.ok(text, printed);
    command = text[1]!.replace("\\\n\t", "").split(/\s+/);
    const again = await control.flotilla("init");
    assert.equal(again.code, 1);
    assert.match(again.stderr, /\[ERROR Port-6443\]: Port 6443 is in use/);
    assert.match(
      again.stderr,
      /^error: error execution phase preflight: preflight checks failed$/m,
    );
  });

  test("a host can't join with a wrong hash, with a token that has expired, or behind NAT if packets aren't encrypted", async () => {
    const wrongHash = await worker.flotilla(...command.slice(0, -1), `sha256:${"0".repeat(64)}`);
    assert.equal(wrongHash.code, 1);
    assert.match(
      wrongHash.stderr,
      /^error: error execution phase preflight: couldn't validate the identity of the API Server: cluster CA found in cluster-info ConfigMap is invalid: none of the public keys "sha256:[0-9a-f]{64}" are pinned$/m,
    );

    const token = success(await control.flotilla("token", "create", "--ttl", "1s")).trim();
    await eventually("the token has expired", async () => {
      const { data } = await get("configmap", "cluster-info", "-n", "kube-public");
      return (
        !success(await control.flotilla("token", "list")).includes(token) &&
        !(`jws-kubeconfig-${token.split(".")[0]}` in data)
      );
    });
    const expired = await worker.flotilla(
      ...command.map((word) => (/^[a-z0-9]{6}\./.test(word) ? token : word)),
      "--discovery-timeout=2s",
    );
    assert.equal(expired.code, 1);
    assert.match(
      expired.stderr,
      /: could not find a JWS signature in the cluster-info ConfigMap for token ID "[a-z0-9]{6}"$/m,
    );

    const behindNat = await worker.flotilla(...command, "--behind-nat");
    assert.match(behindNat.stderr, /--behind-nat: only encrypted packets can traverse NAT/);
    assert.deepEqual(await worker.traces(), clean, "nothing was changed");
  });

  test("a host joins with its own certificate, and becomes Ready", async () => {
    const printed = success(await worker.flotilla(...command));
    assert.match(printed, /^This node has joined the cluster:$/m);
    const nodes = await eventually("both nodes are Ready", async () => {
      const { items } = await get("nodes");
      return items.length === 2 && items.every(isReady) && items;
    });
    const addresses = nodes.map(
      ({ status }: any) => status.addresses.find(({ type }: any) => type === "InternalIP").address,
    );
    assert.deepEqual(addresses, [control.address, worker.address]);
    const [request] = (await get("csr")).items;
    assert.equal(request.spec.signerName, "kubernetes.io/kube-apiserver-client-kubelet");
    assert.match(request.spec.username, /^system:bootstrap:/);
    assert.equal(
      (await worker.try("test", ["-e", "/etc/kubernetes/bootstrap-kubelet.conf"])).code,
      1,
      "the token isn't kept",
    );
  });

  test("pods of different hosts reach each other by their own addresses", async () => {
    for (const host of [control, worker]) {
      await addImage(host.images, { name: "busybox:1", rootfs, env: ["PATH=/bin"] });
    }
    const manifest = [webPod("here", control.name), webPod("there", worker.name)].join("---");
    success(
      await control.try(
        kubectl(),
        ["--kubeconfig=/etc/kubernetes/admin.conf", "apply", "-f", "-"],
        { stdin: manifest },
      ),
    );
    await kube("wait", "--for=condition=Ready", "pod/here", "pod/there", "--timeout=5m");

    const ip = async (pod: string): Promise<string> => (await get("pod", pod)).status.podIP;
    const here = await ip("here");
    const there = await ip("there");
    await eventually(
      "pod here reaches pod there",
      async () => (await fetchFrom("here", `http://${there}:8080/`)) === "there\n",
    );
    await eventually(
      "pod there reaches pod here",
      async () => (await fetchFrom("there", `http://${here}:8080/`)) === "here\n",
    );

    const size = await kube(
      "exec",
      "here",
      "--",
      "sh",
      "-c",
      `wget -q -O - http://${there}:8080/large | wc -c`,
    );
    assert.equal(Number(size), 20 * 1024 * 1024, "large packets pass, too");
  });

  test("a Service is reachable from pods and processes on both hosts, also by name", async () => {
    await kube("create", "service", "clusterip", "web", "--tcp=80:8080");
    await kube("patch", "service", "web", "-p", '{"spec":{"selector":{"app":null,"web":"yes"}}}');
    const { clusterIP } = (await get("service", "web")).spec;
    for (const pod of ["here", "there"]) {
      const seen = new Set<string>();
      await eventually(`${pod} reaches both endpoints`, async () => {
        seen.add((await fetchFrom(pod, "http://web.default.svc.cluster.local/")).trim());
        return seen.size === 2;
      });
    }
    for (const host of [control, worker]) {
      const seen = new Set<string>();
      await eventually(`${host.name} reaches both endpoints`, async () => {
        seen.add((await host.sh(`busybox wget -q -O - http://${clusterIP}/`)).trim());
        return seen.size === 2;
      });
    }
  });

  test("tokens can be created, listed and deleted", async () => {
    const line = success(await control.flotilla("token", "create", "--print-join-command")).trim();
    assert.match(
      line,
      /^flotilla join 10\.61\.1\.2:6443 --token [a-z0-9]{6}\.[a-z0-9]{16} --discovery-token-ca-cert-hash sha256:[0-9a-f]{64}$/,
    );
    const token = line.split(" ")[4]!;
    const list = success(await control.flotilla("token", "list"));
    assert.match(list, /^TOKEN +TTL +EXPIRES +USAGES +DESCRIPTION +EXTRA GROUPS$/m);
    assert.match(
      list,
      new RegExp(
        `^${token} +23h +\\S+Z +authentication,signing +<none> +system:bootstrappers:kubeadm:default-node-token$`,
        "m",
      ),
    );
    const [id] = token.split(".");
    assert.equal(
      success(await control.flotilla("token", "delete", token)),
      `bootstrap token "${id}" deleted\n`,
    );
  });

  test("reset leaves nothing on the host", async () => {
    const refused = await worker.flotilla("reset");
    assert.match(
      refused.stderr,
      /won't proceed; the user didn't answer \(Y\|y\) in order to continue/,
    );
    success(await worker.flotilla("reset", "--force"));
    assert.deepEqual(await worker.traces(), clean);
    await kube("delete", "node", worker.name);
    const command = success(
      await control.flotilla("token", "create", "--print-join-command"),
    ).trim();
    success(await worker.flotilla(...command.split(" ").slice(1)));
  });
});
