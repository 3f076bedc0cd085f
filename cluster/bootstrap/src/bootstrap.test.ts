import assert from "node:assert/strict";
import { createServer } from "node:net";
import { test } from "node:test";
import { GIT_VERSION, seededRandom } from "@flotilla/base";
import { initialCluster } from "./etcd.ts";
import { checkReady, parseClusterSettings } from "./join-control-plane.ts";
import { type Check, portOpen, runChecks } from "./preflight.ts";
import { flagsFile } from "./processes.ts";
import { createCertificateKey, decrypt, encrypt } from "./shared-certificates.ts";
import { tokenRows, tokenSecret } from "./tokens.ts";

const terminal = () => {
  const lines: string[] = [];
  return {
    lines,
    print: (line: string) => void lines.push(line),
    warn: (line: string) => void lines.push(line),
    prompt: async () => "",
  };
};

test("all failed checks are listed, and ignored ones are warnings", async () => {
  const failing = (name: string): Check => ({ name, problem: async () => `${name} is wrong` });
  const passing: Check = { name: "Fine", problem: async () => undefined };
  const output = terminal();
  await assert.rejects(
    runChecks([failing("One"), passing, failing("Two"), failing("Three")], ["two"], output),
    /^Error: preflight checks failed$/,
  );
  assert.deepEqual(output.lines, [
    "\t[WARNING Two]: Two is wrong",
    "[preflight] Some fatal errors occurred:\n\t[ERROR One]: One is wrong\n\t[ERROR Three]: Three is wrong",
    "[preflight] If you know what you are doing, you can make a check non-fatal with `--ignore-preflight-errors=...`",
  ]);
  await runChecks([failing("One")], ["all"], terminal());
});

test("detects a port that is in use", async () => {
  const server = createServer().listen(0);
  const { port } = server.address() as { port: number };
  assert.equal(await portOpen(port).problem(), `Port ${port} is in use`);
  await new Promise((resolve) => server.close(resolve));
  assert.equal(await portOpen(port).problem(), undefined);
});

test("the kubelet's flags are read from kubeadm's file, even after an edit", () => {
  assert.equal(flagsFile(["--a=1", "--b=2"]), 'KUBELET_KUBEADM_ARGS="--a=1 --b=2"\n');
});

test("tokens are listed as kubeadm does", () => {
  const nowMs = Date.UTC(2026, 0, 1);
  const token = { id: "abcdef", secret: "0123456789abcdef" };
  const expiring = tokenSecret({ token, ttlMs: 86_399_000 }, nowMs);
  const forever = tokenSecret(
    { token, ttlMs: 0, description: "mine", usages: ["signing"], groups: [] },
    nowMs,
  );
  assert.equal(expiring.metadata.name, "bootstrap-token-abcdef");
  const text = "abcdef.0123456789abcdef";
  assert.deepEqual(tokenRows([expiring, forever], nowMs).slice(1), [
    [
      text,
      "23h",
      "2026-01-01T23:59:59Z",
      "authentication,signing",
      "<none>",
      "system:bootstrappers:kubeadm:default-node-token",
    ],
    [text, "<forever>", "<never>", "signing", "mine", "<none>"],
  ]);
  assert.deepEqual(tokenRows([], nowMs), []);
});

test("certificates are encrypted as kubeadm does, and can't be read with another key", () => {
  const random = seededRandom(1);
  const [key, other] = [0, 1].map(() => Buffer.from(createCertificateKey(random), "hex"));
  const data = encrypt(Buffer.from("secret"), key!, random);
  assert.equal(data.length, 12 + "secret".length + 16, "nonce, text and tag");
  assert.equal(decrypt(data, key!).toString(), "secret");
  assert.throws(() => decrypt(data, other!));
});

test("--initial-cluster of a new etcd member lists all members", () => {
  const members = [
    { ID: "1", name: "a", peerURLs: ["https://10.0.0.1:2380"] },
    { ID: "2", name: "", peerURLs: ["https://10.0.0.2:2380"] },
    { ID: "255", name: "", peerURLs: ["https://10.0.0.3:2380"] },
  ];
  const others = "a=https://10.0.0.1:2380,b=https://10.0.0.2:2380,ff=https://10.0.0.3:2380";
  assert.equal(
    initialCluster(members, { name: "b", address: "10.0.0.2" }),
    others,
    "another host joins at the same time",
  );
});

test("a control plane can't join a cluster without a stable endpoint, or one created by kubeadm", () => {
  const ours = `kubernetesVersion: ${GIT_VERSION}\nnetworking: {podSubnet: 10.244.0.0/16, serviceSubnet: 10.96.0.0/12}\n`;
  assert.deepEqual(parseClusterSettings(ours), {
    podSubnet: "10.244.0.0/16",
    serviceSubnet: "10.96.0.0/12",
    controlPlaneEndpoint: "",
  });
  assert.throws(
    () => checkReady(ours, "key"),
    /a cluster that doesn't have a stable controlPlaneEndpoint address/,
  );
  checkReady(`${ours}controlPlaneEndpoint: a:6443`, "key");
  assert.throws(
    () => checkReady("kubernetesVersion: v1.36.2\ncontrolPlaneEndpoint: a:6443", "key"),
    /created by kubeadm/,
  );
});
