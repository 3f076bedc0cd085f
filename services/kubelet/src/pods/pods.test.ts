import assert from "node:assert/strict";
import { test } from "node:test";
import { type AdmissionContext, admit } from "../admission/admission.ts";
import type { Pod } from "./pod.ts";
import { bytes, milliCpu, quantity } from "./quantity.ts";

test("quantities are parsed", () => {
  assert.deepEqual(["1", "100m", "1.5", "0.1"].map(milliCpu), [1000, 100, 1500, 100]);
  assert.deepEqual(["1Ki", "1k", "1Gi", "1e3", "5"].map(bytes), [1024, 1000, 2 ** 30, 1000, 5]);
  assert.ok(Number.isNaN(quantity("1x")));
});

const pod = (name: string, resources: object, extra: object = {}): Pod =>
  ({
    metadata: { name, uid: name },
    spec: { containers: [{ name: "c", resources }], ...extra },
  }) as never;

const host = (part: Partial<AdmissionContext> = {}): AdmissionContext => ({
  node: { metadata: { name: "n1", labels: { disk: "ssd" } } } as never,
  allocatable: { cpu: "2", memory: "1Gi", pods: "3", "example.com/gpu": "1" },
  pressures: [],
  allowedUnsafeSysctls: [],
  shuttingDown: false,
  appArmor: false,
  ...part,
});

test("a pod is rejected if the node has too few resources left", () => {
  const one = pod("one", { requests: { cpu: "1500m" } });
  assert.equal(admit(one, [], host()), undefined);
  assert.deepEqual(admit(pod("two", { requests: { cpu: "1" } }), [one], host()), {
    reason: "OutOfcpu",
    message: "Node didn't have enough resource: cpu, requested: 1000, used: 1500, capacity: 2000",
  });
  assert.equal(
    admit(pod("big", { requests: { memory: "2Gi" } }), [], host())?.reason,
    "OutOfmemory",
  );
  const others = ["a", "b", "c"].map((name) => pod(name, {}));
  assert.equal(admit(pod("fourth", {}), others, host())?.reason, "OutOfpods");
  const gpu = (name: string) => pod(name, { requests: { "example.com/gpu": "1" } });
  assert.equal(admit(gpu("x"), [gpu("y")], host())?.reason, "OutOfexample.com/gpu");
  assert.equal(
    admit(pod("x", { requests: { "example.com/unheard-of": "9" } }), [], host()),
    undefined,
  );
  const finished = { ...one, status: { phase: "Succeeded" } } as Pod;
  assert.equal(admit(pod("two", { requests: { cpu: "1" } }), [finished], host()), undefined);
});

test("a pod is rejected if its host port is in use", () => {
  const ports = (name: string, port: object, extra: object = {}) =>
    pod(
      name,
      {},
      { containers: [{ name: "c", ports: [{ containerPort: 80, ...port }] }], ...extra },
    );
  const web = ports("web", { hostPort: 80 });
  assert.deepEqual(admit(web, [ports("old", { hostPort: 80 })], host()), {
    reason: "NodePorts",
    message:
      "Predicate NodePorts failed: node(s) didn't have free ports for the requested pod ports",
  });
  assert.equal(admit(web, [ports("host", {}, { hostNetwork: true })], host())?.reason, "NodePorts");
  assert.equal(admit(web, [ports("udp", { hostPort: 80, protocol: "UDP" })], host()), undefined);
  const [a, b] = ["10.0.0.1", "10.0.0.2"].map((hostIP) => ports(hostIP, { hostPort: 80, hostIP }));
  assert.equal(admit(a!, [b!], host()), undefined);
  assert.equal(admit(web, [b!], host())?.reason, "NodePorts");
});

test("a pod on the wrong node is rejected", () => {
  const reason = (extra: object, part: Partial<AdmissionContext> = {}) =>
    admit(pod("p", {}, extra), [], host(part))?.reason;
  assert.equal(reason({ nodeSelector: { disk: "hdd" } }), "NodeAffinity");
  const terms = [{ matchExpressions: [{ key: "disk", operator: "NotIn", values: ["ssd"] }] }];
  assert.equal(
    reason({
      affinity: {
        nodeAffinity: {
          requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: terms },
        },
      },
    }),
    "NodeAffinity",
  );
  assert.equal(reason({ nodeName: "n2" }), "NodeName");
  assert.equal(reason({ os: { name: "windows" } }), "PodOSNotSupported");
  const tainted = {
    metadata: { name: "n1" },
    spec: { taints: [{ key: "broken", effect: "NoExecute" }] },
  } as never;
  assert.equal(reason({}, { node: tainted }), "TaintToleration");
  assert.equal(reason({ tolerations: [{ operator: "Exists" }] }, { node: tainted }), undefined);
});

test("a pod may set safe sysctls, and those that the kubelet's flag allows", () => {
  const message = (name: string, extra: object = {}, unsafe: string[] = []) =>
    admit(
      pod("p", {}, { securityContext: { sysctls: [{ name, value: "1" }] }, ...extra }),
      [],
      host({ allowedUnsafeSysctls: unsafe }),
    )?.message;
  assert.equal(message("net.ipv4.tcp_syncookies"), undefined);
  assert.equal(
    message("net.core.somaxconn"),
    'forbidden sysctl: "net.core.somaxconn" not allowlisted',
  );
  assert.equal(message("net.core.somaxconn", {}, ["net.core.*"]), undefined);
  assert.equal(
    message("net.ipv4.tcp_syncookies", { hostNetwork: true }),
    'forbidden sysctl: "net.ipv4.tcp_syncookies" not allowed with host net enabled',
  );
});
