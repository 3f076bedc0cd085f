import assert from "node:assert/strict";
import { test } from "node:test";
import { KUBERNETES_VERSION } from "@flotilla/base";
import { formatInitDefaults, toInitFlags } from "./init-config.ts";

const DEFAULTS = formatInitDefaults({
  name: "cp1",
  address: "10.0.0.1",
  podSubnet: "10.1.0.0/16",
  serviceSubnet: "10.2.0.0/16",
});

test("the printed defaults can be read again", () => {
  assert.deepEqual(Object.fromEntries(toInitFlags(DEFAULTS, "kubeadm.yaml")), {
    "--token-ttl": "24h0m0s",
    "--apiserver-advertise-address": "10.0.0.1",
    "--node-name": "cp1",
    "--kubernetes-version": KUBERNETES_VERSION,
    "--pod-network-cidr": "10.1.0.0/16",
    "--service-cidr": "10.2.0.0/16",
  });
});

test("fields and kinds without an effect are refused", () => {
  const read = (more: string) => () => toInitFlags(`${DEFAULTS}\n${more}`, "kubeadm.yaml");
  assert.throws(read("imageRepository: example.com"), /imageRepository/);
  assert.throws(read("---\nkind: KubeletConfiguration"), /not "KubeletConfiguration"/);
});
