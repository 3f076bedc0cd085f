import assert from "node:assert/strict";
import { test } from "node:test";
import { clusterLayout } from "@flotilla/cluster-spec";
import { parse } from "yaml";
import { extraKubeletArgs, splitKubeletSettings } from "./kubelet-config.ts";

test("what kubeadm sets in config.yaml moves there, with the node's paths", () => {
  const paths = clusterLayout("/var/lib/flotilla/a").node("cp1");
  const settings = [
    "--node-ip=10.0.0.1",
    `--pod-manifest-path=${paths.manifests}`,
    "--eviction-hard=memory.available<1Mi,nodefs.available<10%",
  ];
  const { config, flags } = splitKubeletSettings(settings, paths);
  assert.deepEqual(flags, [`--config=${paths.root}/var/lib/kubelet/config.yaml`, "--node-ip=10.0.0.1"]);
  assert.deepEqual(parse(config), {
    apiVersion: "kubelet.config.k8s.io/v1beta1",
    kind: "KubeletConfiguration",
    staticPodPath: "/etc/kubernetes/manifests",
    evictionHard: { "memory.available": "1Mi", "nodefs.available": "10%" },
  });
});

test("the last KUBELET_EXTRA_ARGS applies, with or without quotes", () => {
  assert.deepEqual(extraKubeletArgs("KUBELET_EXTRA_ARGS=\n"), []);
  assert.deepEqual(extraKubeletArgs('KUBELET_EXTRA_ARGS=--v=1\nKUBELET_EXTRA_ARGS="--v=2  --max-pods=9"\n'), ["--v=2", "--max-pods=9"]);
  assert.deepEqual(extraKubeletArgs("# KUBELET_EXTRA_ARGS=--v=1\n"), []);
});
