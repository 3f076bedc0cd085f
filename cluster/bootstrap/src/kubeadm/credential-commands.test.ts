import assert from "node:assert/strict";
import { createPrivateKey, X509Certificate } from "node:crypto";
import { test } from "node:test";
import { seededRandom } from "@flotilla/base";
import { parseKubeconfig } from "@flotilla/client";
import {
  createClusterCas,
  issueControlPlane,
  issueFrontProxy,
  issueUser,
  kubeconfigYaml,
} from "@flotilla/pki";
import { Command } from "commander";
import { runCommand } from "../run-command.ts";
import { addCredentialCommands } from "./credential-commands.ts";

const DAY_MS = 86_400_000;
const CREATED_MS = Date.UTC(2026, 0, 2, 3, 4);
const PKI = "/etc/kubernetes/pki";
const SCHEDULER = "/etc/kubernetes/scheduler.conf";

/** A control plane node with some of its certificates, `days` after they were issued. */
function controlPlane(days: number) {
  const env = { nowMs: CREATED_MS, random: seededRandom(1) };
  const cas = createClusterCas(env);
  const scheduler = issueUser(cas, { commonName: "system:kube-scheduler" }, env);
  const { apiserver } = issueControlPlane(
    cas,
    { node: "cp1", address: "172.30.0.11", extra: [] },
    env,
  );
  const access = {
    clusterName: "c",
    server: "https://cp1:6443",
    caCert: cas.ca.cert,
    grpcServers: ["cp1:6444"],
  };
  const files = new Map([
    [`${PKI}/ca.crt`, cas.ca.cert],
    [`${PKI}/ca.key`, cas.ca.key],
    [`${PKI}/apiserver.crt`, apiserver.cert],
    [`${PKI}/apiserver.key`, apiserver.key],
    [`${PKI}/front-proxy-ca.crt`, cas.frontProxyCa.cert],
    [`${PKI}/front-proxy-client.crt`, issueFrontProxy(cas, env).cert],
    [
      SCHEDULER,
      kubeconfigYaml({ ...access, user: "system:kube-scheduler", credentials: scheduler }),
    ],
  ]);

  const kubeadm = async (line: string) => {
    let text = "";
    const print = (more: string) => {
      text += more;
    };
    const deps = {
      clusterName: "c",
      server: "https://172.30.0.1:6443",
      issueEnv: { ...env, nowMs: CREATED_MS + days * DAY_MS },
      readFile: (path: string) => files.get(path),
      replaceFile: (path: string, content: string) => void files.set(path, content),
      print,
    };
    const program = new Command("kubeadm");
    addCredentialCommands(program, deps);
    return { code: await runCommand(program, line.split(" "), { warn: print }), text };
  };

  return {
    files,
    kubeadm,
    read: (path: string) => files.get(path) ?? "",
    caKey: new X509Certificate(cas.ca.cert).publicKey,
  };
}

test("check-expiration lists expired, missing and externally managed certificates", async () => {
  const { text } = await controlPlane(400).kubeadm("certs check-expiration");
  assert.match(text, /^apiserver +Jan 02, 2027 03:04 UTC +<invalid> +ca +no$/m);
  assert.match(text, /^scheduler.conf +Jan 02, 2027 03:04 UTC +<invalid> +ca +no$/m);
  assert.match(text, /^front-proxy-client .* front-proxy-ca +yes$/m);
  assert.match(text, /^!MISSING! etcd-peer$/m);
  assert.match(text, /^ca +Dec 31, 2035 03:04 UTC +8y +no$/m);
});

test("a renewed certificate has a new key and a year of validity, and keeps its names and usages", async () => {
  const { kubeadm, read, caKey } = controlPlane(400);
  const before = new X509Certificate(read(`${PKI}/apiserver.crt`));
  assert.deepEqual(await kubeadm("certs renew apiserver"), {
    code: 0,
    text: "certificate for serving the Kubernetes API renewed\n",
  });
  const after = new X509Certificate(read(`${PKI}/apiserver.crt`));
  assert.deepEqual(
    [after.subject, after.subjectAltName, after.keyUsage],
    [before.subject, before.subjectAltName, before.keyUsage],
  );
  assert.equal(Date.parse(after.validTo), CREATED_MS + 765 * DAY_MS);
  assert.ok(after.verify(caKey));
  assert.ok(after.checkPrivateKey(createPrivateKey(read(`${PKI}/apiserver.key`))));
  assert.ok(!after.publicKey.equals(before.publicKey));
});

test("renew all only changes the credentials in a kubeconfig, and reports what it can't renew", async () => {
  const { kubeadm, read } = controlPlane(400);
  const { code, text } = await kubeadm("certs renew all");
  assert.equal(code, 0);
  assert.match(
    text,
    /^MISSING! certificate for serving etcd\nDetected external front-proxy-ca, .* can't be renewed$/m,
  );
  const { grpcServers, tls } = parseKubeconfig(read(SCHEDULER), read, "/");
  assert.deepEqual(grpcServers, ["cp1:6444"]);
  assert.ok(new X509Certificate(tls.cert ?? "").checkPrivateKey(createPrivateKey(tls.key ?? "")));
  assert.match((await kubeadm("certs check-expiration")).text, /^scheduler.conf .* 1y /m);
});

test("a configuration file sets the validity, and a bad one changes nothing", async () => {
  const { kubeadm, files } = controlPlane(1);
  const renewFor = async (period: string, head = "apiVersion: kubeadm.k8s.io/v1beta4\n") => {
    files.set(
      "config.yaml",
      `${head}kind: InitConfiguration\n---\n${head}kind: ClusterConfiguration\ncertificateValidityPeriod: ${period}\n`,
    );
    return (await kubeadm("certs renew apiserver --config config.yaml")).code;
  };
  assert.deepEqual([await renewFor("48h"), await renewFor("soon")], [0, 1]);
  assert.equal(await renewFor("96h", ""), 1);
  assert.match((await kubeadm("certs check-expiration")).text, /^apiserver .* 2d /m);
});

test("kubeconfig user prints credentials for a user, but only where the CA's key is", async () => {
  const { kubeadm, files, read, caKey } = controlPlane(1);
  const command = "kubeconfig user --org system:nodes --client-name system:node:worker1";
  const { server, tls } = parseKubeconfig((await kubeadm(command)).text, read, "/");
  const certificate = new X509Certificate(tls.cert ?? "");
  assert.deepEqual(
    [server, certificate.subject],
    ["https://172.30.0.1:6443", "O=system:nodes\nCN=system:node:worker1"],
  );
  assert.ok(certificate.verify(caKey));
  files.delete(`${PKI}/ca.key`);
  assert.match((await kubeadm(command)).text, /^error: .* only control plane nodes have it\n/);
});
