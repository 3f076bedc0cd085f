import assert from "node:assert/strict";
import { test } from "node:test";
import { DEFAULT_NETWORK, defaultNodes } from "@flotilla/cluster-spec";
import { KNOWN_BINARIES } from "./binaries.ts";
import { diagnose } from "./checks.ts";
import type { DockerEngineFacts, HostFacts, PortFacts } from "./facts.ts";
import type { KernelFeatureName } from "./kernel-features.ts";
import { formatFinding, formatReport, isProblem } from "./report.ts";

const HEALTHY: HostFacts = {
  spec: { runtime: "process", nodes: defaultNodes(3, 3), network: DEFAULT_NETWORK, flags: {} },
  isRunning: false,
  isRoot: true,
  hasContainerNodes: false,
  kernel: "6.12.0-amd64",
  binaries: new Set(KNOWN_BINARIES),
  sysctls: { "user.max_user_namespaces": "63000" },
  namespaces: { state: "created", missingFeatures: [] },
  subordinateIdsProblem: undefined,
  tunError: undefined,
  fuseError: undefined,
  selinux: "disabled",
  cgroups: { version: 2, controllers: ["cpu", "memory", "pids"], isWritable: true },
  delegation: undefined,
  docker: undefined,
  routes: ["192.168.1.0/24"],
  nodeProbes: [],
  ports: [],
  availableMemoryBytes: 8e9,
  disk: { path: "/home/ana", freeBytes: 50e9 },
};

const WSL = "5.10.16.3-microsoft-standard-WSL2";
const NEW_IN_COMPOSE = {
  hasContainerNodes: true,
  spec: { ...HEALTHY.spec, nodes: defaultNodes(3, 0) },
};
const WITH_ENGINES = {
  spec: { ...HEALTHY.spec, runtime: "docker", dockerInNodes: true },
  binaries: new Set([
    ...HEALTHY.binaries,
    "dockerd",
    "containerd",
    "containerd-shim-runc-v2",
    "runc",
  ]),
} as const;
const DENIED = { state: "failed", error: "unshare: Operation not permitted" } as const;
const without = (...names: string[]) => ({
  binaries: new Set(KNOWN_BINARIES.filter((name) => !names.includes(name))),
});
const lacking = (...missingFeatures: KernelFeatureName[]) => ({
  namespaces: { state: "created", missingFeatures } as const,
});
const inProxyMode = (mode: string, more: Partial<HostFacts["spec"]> = {}) => ({
  spec: { ...HEALTHY.spec, flags: { "kube-proxy": { "proxy-mode": mode } }, ...more },
});
const UPSTREAM = {
  upstream: { sources: [], release: { version: "1.34.3", etcdVersion: "3.6.5", directory: "/r" } },
};
const runtime = (name: HostFacts["spec"]["runtime"]) => ({
  spec: { ...HEALTHY.spec, runtime: name },
});
const port = (more: Partial<PortFacts>): Partial<HostFacts> => ({
  ports: [
    {
      port: 80,
      address: "127.0.0.1",
      protocol: "TCP",
      setting: "the file",
      hasFallback: false,
      error: "EADDRINUSE",
      ...more,
    },
  ],
});
function docker(more: Partial<DockerEngineFacts>): Partial<HostFacts> {
  const usable = { isRootless: false, sharesKernel: true, sharesPidsAndPaths: true };
  const engine = {
    version: "29.1.0",
    apiVersion: "1.44",
    operatingSystem: "Debian",
    cgroupDriver: "systemd",
    rootDir: "/var/lib/docker",
    ...usable,
    ...more,
  };
  return { ...runtime("docker"), docker: { endpoint: "unix:///d.sock", state: "running", engine } };
}

function rootless(delegation: HostFacts["delegation"]): Partial<HostFacts> {
  return { isRoot: false, cgroups: { ...HEALTHY.cgroups, isWritable: false }, delegation };
}

/** How a host differs from a healthy one, and its only problem, if it has one. */
const HOSTS: [name: string, facts: Partial<HostFacts>, problem?: RegExp][] = [
  ["a healthy host", {}],
  [
    "Ubuntu 24.04 without root",
    {
      isRoot: false,
      namespaces: DENIED,
      sysctls: { "kernel.apparmor_restrict_unprivileged_userns": "1" },
    },
    /^error namespaces: AppArmor.*sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0\n.*sysctl\.d/s,
  ],
  [
    "Ubuntu 24.04 with an AppArmor profile",
    { isRoot: false, sysctls: { "kernel.apparmor_restrict_unprivileged_userns": "1" } },
  ],
  [
    "a hardened host",
    { isRoot: false, namespaces: DENIED, sysctls: { "user.max_user_namespaces": "0" } },
    /^error namespaces.*max_user_namespaces=15000/s,
  ],
  [
    "a default container",
    { namespaces: DENIED },
    /^error namespaces.*not permitted.*--cap-add SYS_ADMIN/s,
  ],
  ["Debian without iproute2", without("ip"), /^error tools.*sudo apt-get install -y iproute2$/s],
  [
    "Fedora without iproute",
    without("ip", "apt-get"),
    /^error tools.*sudo dnf install -y iproute$/s,
  ],
  [
    "no crun",
    without("crun", "catatonit"),
    /^error crun.*sudo apt-get install -y crun catatonit$/s,
  ],
  ["no nft", without("nft"), /^warning nftables.*install -y nftables/s],
  [
    "WSL 2 without nftables",
    { kernel: WSL, namespaces: { state: "created", missingFeatures: ["nat", "hash"] } },
    /^warning nftables.*wsl --update/s,
  ],
  [
    "no veth module",
    { namespaces: { state: "created", missingFeatures: ["veth"] } },
    /^error network-modules.*modprobe -a veth$/s,
  ],
  ["LinuxKit", lacking("upstreamProxy")],
  [
    "LinuxKit with upstream's kube-proxy",
    { ...lacking("upstreamProxy"), ...inProxyMode("nftables", UPSTREAM) },
    /^error kernel-features.*fib and numgen.*proxy-mode=iptables/s,
  ],
  [
    "no filtering within bridges",
    lacking("bridgeFiltering"),
    /^warning kernel-features.*NetworkPolicies aren't enforced.*modprobe -a br_netfilter$/s,
  ],
  ["no jhash", lacking("hash"), /^warning kernel-features.*flotilla check/],
  [
    "no jhash for a cluster in nftables mode",
    { ...lacking("hash"), ...inProxyMode("nftables") },
    /^error kernel-features.*modprobe -a nft_hash$/s,
  ],
  ["no FUSE", { fuseError: "ENODEV" }, /^warning fuse.*disk faults.*modprobe -a fuse$/s],
  ["WSL 2 without TUN", { kernel: WSL, tunError: "ENOENT" }, /^warning tun.*wsl --update.*mknod/s],
  [
    "TUN for root only",
    { isRoot: false, tunError: "EACCES" },
    /^warning tun.*nor the Internet.*chmod 666/s,
  ],
  [
    "rootless without a network stack",
    { isRoot: false, ...without("slirp4netns", "pasta") },
    /^warning user-mode-network.*-y slirp4netns/s,
  ],
  [
    "rootless without IDs",
    { isRoot: false, subordinateIdsProblem: "no ids" },
    /^warning subordinate-ids.*--add-subuids/s,
  ],
  ["SELinux enforces", { selinux: "enforcing" }, /^warning selinux.*setenforce 0/s],
  ["rootless with a delegated cgroup", rootless("available")],
  [
    "rootless with cgroup v1",
    rootless("no-cgroup-v2"),
    /^warning cgroups: CPU and memory limits are not enforced.*as root/s,
  ],
  ["rootless after su", rootless("no-user-instance"), /^warning cgroups.*enable-linger/s],
  [
    "rootless on Ubuntu 22.04",
    rootless("no-controllers"),
    /^warning cgroups.*Delegate=cpu memory/s,
  ],
  [
    "a Raspberry Pi",
    { cgroups: { ...HEALTHY.cgroups, controllers: ["cpu"] } },
    /^warning cgroups.*cgroup_enable=memory/s,
  ],
  ["Docker 29", docker({})],
  [
    "Docker 19",
    docker({ version: "19.03", apiVersion: undefined }),
    /^error docker: Docker 19.03 supports none/,
  ],
  [
    "Docker Desktop",
    docker({ sharesKernel: false }),
    /^error docker.*virtual machine.*docker context use default/s,
  ],
  ["Docker in the nodes", WITH_ENGINES],
  [
    "Docker in the nodes, from an image without it",
    { ...WITH_ENGINES, ...without("dockerd") },
    /^error docker: this image has no dockerd.*FLOTILLA_RUNTIME=process/s,
  ],
  [
    "Docker in the nodes, on a kernel without iptables' matches",
    { ...WITH_ENGINES, ...lacking("dockerNetworks") },
    /^error docker.*addrtype.*modprobe/s,
  ],
  ["a kernel without iptables' matches, which only Docker needs", lacking("dockerNetworks")],
  ["rootless Docker", docker({ isRootless: true }), /^error docker.*is rootless/],
  ["Docker without root", { ...docker({}), isRoot: false }, /^error docker: only root/],
  [
    "a container with Docker's socket",
    docker({ sharesPidsAndPaths: false }),
    /^error docker.*Under Docker Compose/s,
  ],
  [
    "a remote Docker",
    { ...runtime("docker"), docker: { endpoint: "ssh://far", state: "remote" } },
    /^error docker.*ssh:\/\/far is remote/,
  ],
  ["a remote Docker that isn't used", { docker: { endpoint: "ssh://far", state: "remote" } }],
  [
    "containerd isn't installed",
    { ...runtime("containerd"), ...without("containerd", "ctr") },
    /^error containerd.*-y containerd\n/s,
  ],
  [
    "a VPN",
    { routes: ["10.0.0.0/8"] },
    /^warning subnets: 10.244.0.0\/16 overlaps the host's route to 10.0.0.0\/8; 10.96/,
  ],
  [
    "a mapped port is taken",
    port({ protocol: "UDP" }),
    /^error ports: 80\/UDP is in use.*ss -lnpu 'sport = :80'/s,
  ],
  [
    "a mapped port is privileged",
    port({ error: "EACCES" }),
    /^error ports.*ip_unprivileged_port_start=80/s,
  ],
  ["the API's port is taken", port({ hasFallback: true })],
  [
    "Podman with the FORWARD policy DROP",
    { nodeProbes: [{ address: "198.19.0.11", isReachable: false }] },
    /^error node-network.*iptables/s,
  ],
  [
    "one partitioned node",
    { nodeProbes: [true, false].map((isReachable) => ({ address: "198.19.0.11", isReachable })) },
  ],
  [
    "little memory",
    { availableMemoryBytes: 500e6 },
    /^warning memory: 500 MB available.*--control-planes 1/s,
  ],
  ["little memory next to a running cluster", { availableMemoryBytes: 500e6, isRunning: true }],
  [
    "under Compose, no memory for the workers that will join",
    { ...NEW_IN_COMPOSE, availableMemoryBytes: 900e6 },
    /^warning memory.*FLOTILLA_WORKERS=1.*Docker Desktop/s,
  ],
  [
    "under Compose, no memory for the control plane",
    { ...NEW_IN_COMPOSE, availableMemoryBytes: 500e6, kernel: WSL },
    /^error memory.*FLOTILLA_CONTROL_PLANES=1.*wslconfig/s,
  ],
  [
    "under Compose, a full disk",
    { ...NEW_IN_COMPOSE, disk: { path: "/", freeBytes: 1e6 } },
    /^error disk.*docker system df/s,
  ],
  ["little disk space", { disk: { path: "/", freeBytes: 500e6 } }, /^warning disk/],
  ["a full disk", { disk: { path: "/", freeBytes: 1e6 } }, /^error disk.*--state-dir/s],
];

for (const [name, facts, expected] of HOSTS) {
  test(`doctor: ${name}`, () => {
    const problems = diagnose({ ...HEALTHY, ...facts }).filter(isProblem);
    const texts = problems.map((finding) => `${finding.status} ${formatFinding(finding)}`);
    assert.equal(texts.length, expected ? 1 : 0, texts.join("\n"));
    if (expected) assert.match(texts.join(), expected);
  });
}

test("doctor: the report counts errors and warnings", () => {
  const findings = diagnose({ ...HEALTHY, selinux: "enforcing", ...without("ip") });
  assert.match(
    formatReport(findings, "text"),
    /^ ✗ tools: this host has no ip\n {5}sudo .*\n1 error and 1 warning\./s,
  );
  const { errors, warnings, checks } = JSON.parse(formatReport(findings, "json"));
  assert.deepEqual(
    [errors, warnings, Object.keys(checks[0])],
    [1, 1, ["name", "status", "message", "remedy"]],
  );
});
