import assert from "node:assert/strict";
import { test } from "node:test";
import { FLAG_OF } from "@flotilla/api/kubelet-configuration.ts";
import { KUBELET_FLAGS } from "../flags.ts";
import { withConfigFile } from "./read.ts";

const HEAD = "apiVersion: kubelet.config.k8s.io/v1beta1\nkind: KubeletConfiguration\n";
const read = (text: string, ...argv: string[]) =>
  withConfigFile(["--config=/k.yaml", ...argv], () => HEAD + text).slice(0, -1 - argv.length);

test("every field has a flag that exists", () => {
  const common = ["v", "feature-gates"];
  const missing = Object.values(FLAG_OF).filter(
    (flag) => !(flag in KUBELET_FLAGS) && !common.includes(flag),
  );
  assert.deepEqual(missing, []);
});

test("fields become flags, whatever their form is", () => {
  const file = `
clusterDNS: [10.96.0.10]
authentication: {anonymous: {enabled: false}, x509: {clientCAFile: /ca.crt}}
evictionHard: {memory.available: 200Mi, nodefs.available: 10%}
registerWithTaints: [{key: a, value: b, effect: NoSchedule}, {key: c, effect: NoExecute}]
shutdownGracePeriodByPodPriority: [{priority: 0, shutdownGracePeriodSeconds: 20}, {priority: 100000, shutdownGracePeriodSeconds: 10}]
systemReserved: {cpu: 200m, memory: 100Mi}
resolvConf: ""
healthzPort: 0`;
  assert.deepEqual(read(file), [
    "--cluster-dns=10.96.0.10",
    "--anonymous-auth=false",
    "--client-ca-file=/ca.crt",
    "--eviction-hard=memory.available<200Mi,nodefs.available<10%",
    "--register-with-taints=a=b:NoSchedule,c:NoExecute",
    "--shutdown-grace-period-by-pod-priority=0=20,100000=10",
    "--system-reserved=cpu=200m,memory=100Mi",
    "--resolv-conf=",
    "--healthz-port=0",
  ]);
});

test("flags of the command line take precedence, and empty fields have the defaults", () => {
  const file = `
maxPods: 20
syncFrequency: 0s
staticPodPath: /m
cpuManagerReconcilePeriod: 0s
memorySwap: {}
logging: {flushFrequency: 0, options: {json: {infoBufferSize: "0"}}, verbosity: 0}`;
  assert.deepEqual(read(file, "--max-pods=5"), ["--pod-manifest-path=/m"]);
});

for (const [text, message] of [
  ["maxPod: 3", /unknown field "maxPod"/],
  ["cpuManagerPolicy: static", /cpuManagerPolicy: "static" is not supported, only "none"/],
  ["authentication: {x509: {file: a}}", /unknown field "authentication.x509.file"/],
  ["a: [", /failed to load kubelet config file, path: \/k.yaml/],
] as const) {
  test(`the file is rejected: ${text}`, () => assert.throws(() => read(text), message));
}

test("a line that is appended to the file overrides an earlier one", () => {
  assert.deepEqual(read("maxPods: 1\nmaxPods: 2\n"), ["--max-pods=2"]);
});
