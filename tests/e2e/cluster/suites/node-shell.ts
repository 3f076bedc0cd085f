import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { basename, join } from "node:path";
import { test } from "node:test";
import { NODE_INSTALL } from "@flotilla/cluster-spec";
import { eventually } from "@flotilla/testing";
import type { TestCluster } from "../../../support/cluster.ts";

/** Tests the files and tools in a node's shell. It restarts the kubelet of worker1. */
export function nodeShellSuite(cluster: TestCluster): void {
  const on = (node: string, script: string) =>
    cluster.flotilla(["ssh", node], { stdin: `set -e\n${script}` });
  const unique = basename(cluster.home);

  test("a node's shell has its own hostname, processes and kubeadm's directories, and none of the host's", async () => {
    const files = ["/etc/kubernetes", "/etc", "/opt", "/run", "/var/lib/etcd", "/var/log"].map(
      (directory) => join(directory, unique),
    );
    const output = await on(
      "cp1",
      `hostname
      touch ${files.join(" ")}
      test -f /etc/kubernetes/manifests/etcd.yaml
      test -d /var/lib/etcd/member
      test ! -e ${cluster.home}
      ps -eww -o args | grep -o 'hostname-[o]verride=[^ ]*' | sort -u`,
    );
    assert.equal(output, "cp1\nhostname-override=cp1\n");
    assert.deepEqual(files.filter(existsSync), []);
    const missing = files.filter(
      (file) => !existsSync(join(cluster.stateDir, cluster.name, "nodes/cp1", file)),
    );
    assert.deepEqual(missing, []);
  });

  test("etcdctl and etcdutl back up and restore etcd, and crictl finds its container", async () => {
    const output = await on(
      "cp1",
      `pki=/etc/kubernetes/pki/etcd
      etcdctl --endpoints=https://127.0.0.1:2379 --cacert=$pki/ca.crt --cert=$pki/server.crt --key=$pki/server.key \\
        --command-timeout=5m snapshot save /opt/backup.db
      etcdutl --data-dir /var/lib/restored snapshot restore /opt/backup.db
      alias crictl='crictl -r unix:///run/cri.sock'
      crictl exec "$(crictl ps -q --name '^etcd$')" ls /var/lib/restored
      rm -r /opt/backup.db /var/lib/restored`,
    );
    assert.match(output, /Snapshot saved at \/opt\/backup.db\nmember\n$/);
  });

  test("etcdctl needs its certificates, as on a node of kubeadm", async () => {
    const output = await on(
      "cp1",
      `cd /etc/kubernetes/pki/etcd
      etcdctl --dial-timeout=1s --command-timeout=1s member list >/dev/null 2>&1 || echo refused
      etcdctl --cacert=ca.crt --cert=server.crt --key=server.key --command-timeout=5m member list`,
    );
    assert.match(output, /^refused\n\w+, started, /);
  });

  test("a drop-in changes the kubelet's command line, but only after daemon-reload", async () => {
    const output = await on(
      "worker1",
      `file=/etc/systemd/system/kubelet.service.d/20-test.conf
      printf '[Service]\\nExecStart=\\nExecStart=/usr/local/bin/missing\\n' >$file
      systemctl status kubelet 2>&1 | grep -c 'daemon-reload\\|(running)'
      systemctl daemon-reload
      systemctl restart kubelet
      until journalctl -u kubelet -n 1 | grep -q 'missing.*No such file'; do sleep 0.1; done
      rm $file
      systemctl daemon-reload
      systemctl restart kubelet`,
    );
    assert.equal(output, "2\n");
  });

  test("with serverTLSBootstrap, a kubelet only serves once its CSR is approved", async () => {
    const config = "/var/lib/kubelet/config.yaml";
    const getHealth = ["get", "--raw", "/api/v1/nodes/worker1/proxy/healthz"];
    // A kubelet that is still starting would read the edited file, and leave a CSR of its own.
    await on(
      "worker1",
      `systemctl stop kubelet
      printf 'serverTLSBootstrap: true\\ntlsMinVersion: VersionTLS13\\n' >>${config}
      systemctl start kubelet`,
    );

    const selector = "--field-selector=spec.signerName=kubernetes.io/kubelet-serving";
    const csr = await eventually(
      "a CSR",
      async () => (await cluster.json("get", "csr", selector)).items[0],
    );
    assert.equal((await cluster.tryKubectl(getHealth)).code, 1);
    await cluster.kubectl("certificate", "approve", csr.metadata.name);
    await eventually("the kubelet serves", () => cluster.kubectl(...getHealth));

    const connect = `require("tls").connect({ port: 10250, maxVersion: "TLSv1.2" }).on("error", (e) => console.log(e.code))`;
    assert.match(await on("worker1", `${NODE_INSTALL.node} -e '${connect}'`), /PROTOCOL_VERSION/);
  });

  test("the kubelet uses an edited config.yaml after systemctl restart", async () => {
    const output = await on(
      "worker1",
      `echo 'maxPods: 77' >> /var/lib/kubelet/config.yaml
      systemctl restart kubelet
      systemctl status kubelet`,
    );
    assert.match(output, /Active: active \(running\).* worker1 kubelet: /s);
    await eventually(
      "the node has the new capacity",
      async () => (await cluster.json("get", "node", "worker1")).status.capacity.pods === "77",
    );
  });
}
