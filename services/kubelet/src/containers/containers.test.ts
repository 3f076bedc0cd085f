import assert from "node:assert/strict";
import { test } from "node:test";
import type { Container } from "@flotilla/api";
import { SecurityProfile_ProfileType } from "@flotilla/rpc/cri";
import type { Pod } from "../pods/pod.ts";
import { containerConfig } from "./container-config.ts";
import { parseResolvConf, podDns } from "./dns.ts";
import { getHostname, hostsFile, kernelHostname } from "./hosts.ts";
import { linuxResources, oomScoreAdj } from "./resources.ts";
import { sandboxConfig } from "./sandbox-config.ts";
import { containerSecurity } from "./security.ts";

const pod = (spec: object): Pod =>
  ({
    metadata: { name: "web", namespace: "shop", uid: "u" },
    spec: { containers: [], ...spec },
  }) as never;
const cluster = { dns: ["10.96.0.10"], domain: "cluster.local" };
const host = parseResolvConf("nameserver 9.9.9.9 # home\nsearch lan\noptions edns0\n");

test("the contents of resolv.conf depend on dnsPolicy", () => {
  assert.deepEqual(podDns(pod({}), cluster, host), {
    servers: ["10.96.0.10"],
    searches: ["shop.svc.cluster.local", "svc.cluster.local", "cluster.local", "lan"],
    options: ["ndots:5"],
  });
  assert.deepEqual(podDns(pod({ hostNetwork: true }), cluster, host).servers, ["9.9.9.9"]);
  assert.deepEqual(
    podDns(pod({ hostNetwork: true, dnsPolicy: "ClusterFirstWithHostNet" }), cluster, host).servers,
    ["10.96.0.10"],
  );
  assert.deepEqual(podDns(pod({ dnsPolicy: "Default" }), cluster, host), host);

  const none = pod({
    dnsPolicy: "None",
    dnsConfig: { nameservers: ["1.1.1.1"], options: [{ name: "ndots", value: "2" }] },
  });
  assert.deepEqual(podDns(none, cluster, host), {
    servers: ["1.1.1.1"],
    searches: [],
    options: ["ndots:2"],
  });

  const messages: string[] = [];
  const crowded = pod({ dnsConfig: { nameservers: ["1.1.1.1", "2.2.2.2", "3.3.3.3"] } });
  assert.deepEqual(podDns(crowded, cluster, host, (message) => messages.push(message)).servers, [
    "10.96.0.10",
    "1.1.1.1",
    "2.2.2.2",
  ]);
  assert.deepEqual(messages, [
    "Nameserver limits were exceeded, some nameservers have been omitted, the applied nameserver line is: 10.96.0.10 1.1.1.1 2.2.2.2",
  ]);
});

test("a pod's hostname and hosts file contain its names and aliases", () => {
  assert.deepEqual(getHostname(pod({}), "n1", "cluster.local"), { hostname: "web" });
  const named = pod({
    hostname: "h",
    subdomain: "sub",
    hostAliases: [{ ip: "1.1.1.1", hostnames: ["one", "uno"] }],
  });
  assert.deepEqual(
    getHostname(pod({ hostnameOverride: "db.example", subdomain: "s" }), "n1", "cluster.local"),
    { hostname: "db.example" },
  );
  const { hostname, domain } = getHostname(named, "n1", "cluster.local");
  assert.equal(domain, "sub.shop.svc.cluster.local");
  const text = hostsFile(named, ["10.0.0.5"], hostname, domain, "");
  assert.match(text, /^10\.0\.0\.5\th\.sub\.shop\.svc\.cluster\.local\th$/m);
  assert.match(text, /^1\.1\.1\.1\tone\tuno$/m);
});

test("the runtime sets no hostname for a pod in the node's network", () => {
  const getName = (settings: object) =>
    kernelHostname(pod(settings), getHostname(pod(settings), "n1", "cluster.local"));
  assert.equal(getName({}), "web");
  assert.equal(
    getName({ subdomain: "sub", setHostnameAsFQDN: true }),
    "web.sub.shop.svc.cluster.local",
  );
  assert.equal(getName({ hostNetwork: true }), "");
});

test("a pod's sandbox includes the host ports of sidecars and the privileges of init containers", () => {
  const sidecar = {
    name: "s",
    restartPolicy: "Always",
    ports: [{ containerPort: 80, hostPort: 8080 }],
  };
  const privileged = { name: "i", securityContext: { privileged: true } };
  const setting = {
    logRoot: "",
    hostname: "web",
    dns: {} as never,
    cgroupRoot: "",
    users: undefined,
  };
  const { portMappings, linux } = sandboxConfig(
    pod({ initContainers: [sidecar, privileged] }),
    0,
    setting,
  );
  assert.deepEqual(
    portMappings.map(({ hostPort, containerPort }) => [hostPort, containerPort]),
    [[8080, 80]],
  );
  assert.equal(linux?.securityContext?.privileged, true);
});

test("the runtime gets the image name in addition to its ID, so that the pod's status can report it", () => {
  const c = { name: "c", image: "web:1" } as Container;
  const node = { memoryBytes: 4 * 2 ** 30, oomScoreAdjMin: 0 };
  const rest = {
    env: new Map(),
    mounts: [],
    devices: [],
    cdiDevices: [],
    image: undefined,
    restartCount: 0,
    targetId: "",
    seccompRoot: "",
    users: undefined,
    node,
  };
  const { image } = containerConfig(pod({ containers: [c] }), c, { ...rest, imageRef: "sha256:1" });
  assert.deepEqual([image?.image, image?.userSpecifiedImage], ["sha256:1", "web:1"]);
});

test("cpu and memory are converted to cgroup settings", () => {
  const of = (resources: object) => {
    const c = { name: "c", resources } as Container;
    const r = linuxResources(pod({ containers: [c] }), c, {
      memoryBytes: 4 * 2 ** 30,
      oomScoreAdjMin: 0,
    });
    return [r.cpuShares, r.cpuQuota, r.memoryLimitInBytes, r.oomScoreAdj];
  };
  assert.deepEqual(of({}), [2, 0, 0, 1000]);
  assert.deepEqual(of({ requests: { cpu: "500m", memory: "1Gi" } }), [512, 0, 0, 750]);
  // -997 is raised to the allowed minimum
  assert.deepEqual(of({ limits: { cpu: "1", memory: "1Gi" } }), [1024, 100_000, 2 ** 30, 0]);
  assert.deepEqual(of({ limits: { cpu: "1m" } }).slice(0, 2), [2, 1000]);
  assert.deepEqual(
    of({ requests: { memory: "7Mi" } }).slice(3),
    [999],
    "7 Mi are 1.7 thousandths, which upstream rounds down",
  );
});

test("Guaranteed pods are OOM-killed last", () => {
  const c = { name: "c", resources: { limits: { cpu: "1", memory: "1Gi" } } } as Container;
  assert.equal(oomScoreAdj(pod({ containers: [c] }), c, 2 ** 32), -997);
});

test("a sidecar without requests is killed no earlier than the containers that need it", () => {
  const main = { name: "main", resources: { requests: { memory: "1Gi" } } } as Container;
  const sidecar = { name: "sidecar", restartPolicy: "Always" } as Container;
  const withSidecar = pod({ containers: [main], initContainers: [sidecar] });
  assert.deepEqual(
    [oomScoreAdj(withSidecar, main, 2 ** 32), oomScoreAdj(withSidecar, sidecar, 2 ** 32)],
    [750, 750],
  );
});

test("runAsNonRoot rejects a container that would run as root", () => {
  const c = { name: "c", securityContext: { runAsNonRoot: true } } as Container;
  const setting = { image: undefined, targetId: "", seccompRoot: "/s", users: undefined };
  assert.throws(() => containerSecurity(pod({}), c, setting), {
    message:
      'container has runAsNonRoot and image will run as root (pod: "web_shop(u)", container: c)',
  });
  assert.throws(() => containerSecurity(pod({ securityContext: { runAsUser: 0 } }), c, setting), {
    message: `container's runAsUser breaks non-root policy (pod: "web_shop(u)", container: c)`,
  });
  assert.equal(
    containerSecurity(pod({ securityContext: { runAsUser: 7 } }), c, setting).runAsUser?.value,
    7,
  );
});

test("the default seccomp profile applies to a pod that names none", () => {
  const defaultSeccomp = { type: "RuntimeDefault" };
  const setting = {
    image: undefined,
    targetId: "",
    seccompRoot: "/s",
    users: undefined,
    defaultSeccomp,
  };
  const getProfile = (securityContext: object) =>
    containerSecurity(pod({ securityContext }), { name: "c" }, setting).seccomp?.profileType;

  assert.equal(getProfile({}), SecurityProfile_ProfileType.RuntimeDefault);
  assert.equal(
    getProfile({ seccompProfile: { type: "Unconfined" } }),
    SecurityProfile_ProfileType.Unconfined,
  );
});

test("root is named as the user if the pod only chooses groups, and the image has no user", () => {
  const getUser = (securityContext: object, image?: object) => {
    const setting = { image: image as never, targetId: "", seccompRoot: "/s", users: undefined };
    return containerSecurity(pod({ securityContext }), { name: "c" }, setting).runAsUser?.value;
  };
  assert.deepEqual(
    [getUser({ runAsGroup: 5 }), getUser({ supplementalGroupsPolicy: "Strict" })],
    [0, 0],
  );
  assert.equal(getUser({ runAsGroup: 5 }, { username: "web" }), undefined);
});
