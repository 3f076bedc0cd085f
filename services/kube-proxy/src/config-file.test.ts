import assert from "node:assert/strict";
import { test } from "node:test";
import { withConfigFile } from "./config-file.ts";

const HEAD = "apiVersion: kubeproxy.config.k8s.io/v1alpha1\nkind: KubeProxyConfiguration\n";
const FLAGS = ["--config=config.conf", "--proxy-mode=userspace", "--nodeport-addresses=primary"];

const expand = (fields: string) => withConfigFile(FLAGS, () => HEAD + fields);

test("fields replace flags, unless they are empty", () => {
  assert.deepEqual(expand('mode: ""\nipvs: {syncPeriod: 0s}\nnodePortAddresses: null'), FLAGS);
  assert.deepEqual(
    expand("mode: nftables\nnodePortAddresses: [10.0.0.0/8]\nmetricsBindAddress: 0.0.0.0"),
    [
      "--config=config.conf",
      "--proxy-mode=nftables",
      "--nodeport-addresses=10.0.0.0/8",
      "--metrics-bind-address=0.0.0.0:10249",
    ],
  );
});

test("a field without an effect is refused, and so is another kind", () => {
  assert.throws(() => expand("ipvs: {strictARP: true}"), /not supported: ipvs.strictARP/);
  assert.throws(() => withConfigFile(FLAGS, () => "kind: Pod"), /must be a KubeProxyConfiguration/);
});

test("false and 0 are settings where upstream's default is another value", () => {
  assert.throws(
    () => expand("iptables: {localhostNodePorts: false, masqueradeAll: false}\noomScoreAdj: 0"),
    /not supported: iptables.localhostNodePorts, oomScoreAdj$/,
  );
  assert.deepEqual(expand("oomScoreAdj: -999"), FLAGS);
  assert.equal(expand("featureGates: {A: false}").at(-1), "--feature-gates=A=false");
  assert.equal(
    expand("conntrack: {tcpEstablishedTimeout: 0s}").at(-1),
    "--conntrack-tcp-timeout-established=0s",
  );
});
