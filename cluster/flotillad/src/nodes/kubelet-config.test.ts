import assert from "node:assert/strict";
import { test } from "node:test";
import { parse } from "yaml";
import { splitKubeletSettings } from "./kubelet-config.ts";

test("what kubeadm sets in config.yaml moves there", () => {
  const settings = [
    "--node-ip=10.0.0.1",
    "--pod-manifest-path=/etc/kubernetes/manifests",
    "--eviction-hard=memory.available<1Mi,nodefs.available<10%",
  ];
  const { config, flags } = splitKubeletSettings(settings);
  assert.deepEqual(flags, ["--node-ip=10.0.0.1"]);
  assert.deepEqual(parse(config), {
    apiVersion: "kubelet.config.k8s.io/v1beta1",
    kind: "KubeletConfiguration",
    staticPodPath: "/etc/kubernetes/manifests",
    evictionHard: { "memory.available": "1Mi", "nodefs.available": "10%" },
  });
});
