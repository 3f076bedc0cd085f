import assert from "node:assert/strict";
import { test } from "node:test";
import {
  ConfigMaps,
  type CustomResourceDefinition,
  CustomResourceDefinitions,
  RoleBindings,
  StorageClasses,
} from "@flotilla/api";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import { FakeClock } from "@flotilla/testing";
import { parse } from "yaml";
import { DEFAULT_NETWORK } from "../network.ts";
import { type ClusterSpec, defaultNodes } from "../spec.ts";
import { applyAddons } from "./apply.ts";

const apply = (api: FakeApiClient, clock: FakeClock, registryPort?: number) => {
  const spec = {
    name: "c",
    loadBalancer: "172.30.0.1",
    nodes: defaultNodes(1, 1),
    network: DEFAULT_NETWORK,
    flags: {},
  } as ClusterSpec;
  const image = (name: string) => `i/${name}`;
  const config = {
    spec: { ...spec, registryPort },
    image,
    dnsReplicas: 1,
    installDirs: ["/i"],
    upstreamDns: "172.30.0.1:53",
  };
  return applyAddons(api, clock, config, { kubeconfig: "k", config: "c" });
};

test("Gateway API CRDs that users installed earlier are left unchanged", async () => {
  const clock = new FakeClock();
  const api = new FakeApiClient(clock);
  const preinstalled = {
    metadata: { name: "gateways.gateway.networking.k8s.io" },
    spec: { group: "theirs" },
  };
  api.seed(CustomResourceDefinitions, preinstalled as unknown as CustomResourceDefinition);
  for (const _ of ["first", "second"]) assert.deepEqual(await apply(api, clock), []);
  const groups = api.all(CustomResourceDefinitions).map(({ spec }) => spec.group);
  assert.deepEqual([groups.length, groups.filter((group) => group === "theirs").length], [5, 1]);
});

test("a restart writes nothing, so that it needs no admission webhook", async () => {
  const clock = new FakeClock();
  const api = new FakeApiClient(clock);
  await apply(api, clock, 5001);
  const before = api.actions.length;

  await apply(api, clock, 5001);

  assert.deepEqual(
    api.actions.slice(before).filter(({ verb }) => verb !== "get"),
    [],
  );
});

test("a new cluster has a default StorageClass, which isn't recreated once deleted", async () => {
  const clock = new FakeClock();
  const api = new FakeApiClient(clock);
  await apply(api, clock);
  const [standard] = api.all(StorageClasses);
  assert.equal(standard?.metadata.name, "standard");
  assert.equal(standard?.parameters?.["nodePath"], "/var/lib/volumes");
  await api.delete(StorageClasses, "standard");
  await apply(api, clock);
  assert.deepEqual(api.all(StorageClasses), []);
});

test("kubeadm-config has the cluster's CIDRs, and cluster-info is public", async () => {
  const clock = new FakeClock();
  const api = new FakeApiClient(clock);
  await apply(api, clock);
  const map = await api.get(ConfigMaps, "kubeadm-config", { namespace: "kube-system" });
  const { networking, controlPlaneEndpoint } = parse(map.data!["ClusterConfiguration"]!);
  assert.deepEqual(
    [networking.podSubnet, networking.serviceSubnet],
    [DEFAULT_NETWORK.podSubnet, DEFAULT_NETWORK.serviceSubnet],
  );
  assert.equal(controlPlaneEndpoint, "172.30.0.1:6443");
  const binding = await api.get(RoleBindings, "kubeadm:bootstrap-signer-clusterinfo", {
    namespace: "kube-public",
  });
  assert.deepEqual(
    binding.subjects?.map(({ name }) => name),
    ["system:anonymous"],
  );
});

test("local-registry-hosting follows the registry, but a user's own is never deleted", async () => {
  const clock = new FakeClock();
  const api = new FakeApiClient(clock);
  const metadata = { name: "local-registry-hosting", namespace: "kube-public" };
  const applyAndRead = async (registryPort?: number) => {
    await apply(api, clock, registryPort);
    return api.all(ConfigMaps).find((map) => map.metadata.name === metadata.name)?.data?.[
      "localRegistryHosting.v1"
    ];
  };

  for (const port of [5001, 5002]) {
    assert.equal(await applyAndRead(port), `host: "localhost:${port}"\n`);
  }
  assert.equal(await applyAndRead(), undefined);

  api.seed(ConfigMaps, { metadata, data: { "localRegistryHosting.v1": "host: mine" } });
  assert.equal(await applyAndRead(), "host: mine");
});
