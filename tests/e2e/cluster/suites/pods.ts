import assert from "node:assert/strict";
import { test } from "node:test";
import { eventually, until } from "@flotilla/testing";
import type { TestCluster } from "../../../support/cluster.ts";

/**
 * Tests the features of a single pod: containers, volumes, environment, probes, logs, exec, DNS and
 * access to services.
 */
export function podsSuite(cluster: TestCluster, image: string): void {
  test("two containers share an IP and a volume, init containers run first, and all env sources work", async () => {
    await cluster.kubectl("create", "configmap", "conf", "--from-literal=color=blue");
    await cluster.kubectl("create", "secret", "generic", "sec", "--from-literal=word=hush");
    await cluster.apply(`
apiVersion: v1
kind: Pod
metadata: {name: multi, labels: {app: multi}}
spec:
  terminationGracePeriodSeconds: 1
  initContainers:
  - {name: first, image: "${image}", command: [sh, -c, "echo from-init > /shared/init"], volumeMounts: [{name: shared, mountPath: /shared}]}
  containers:
  - name: web
    image: "${image}"
    command: [sh, -c, "cat /shared/init > /www/index.html; echo $COLOR-$WORD-$NODE-$IP; httpd -f -p 8080 -h /www"]
    env:
    - {name: COLOR, valueFrom: {configMapKeyRef: {name: conf, key: color}}}
    - {name: WORD, valueFrom: {secretKeyRef: {name: sec, key: word}}}
    - {name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
    - {name: IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
    volumeMounts: [{name: shared, mountPath: /shared}, {name: conf, mountPath: /conf}]
    readinessProbe: {httpGet: {port: 8080, path: /}, periodSeconds: 1}
    resources: {limits: {cpu: 500m, memory: 64Mi}, requests: {cpu: 10m, memory: 16Mi}}
  - {name: peer, image: "${image}", command: [sh, -c, "sleep 3600"], volumeMounts: [{name: shared, mountPath: /shared}]}
  volumes:
  - {name: shared, emptyDir: {}}
  - {name: conf, configMap: {name: conf}}
`);
    await cluster.fastKubectl("wait", "--for=condition=Ready", "pod/multi", "--timeout=5m");

    const pod = await cluster.json("get", "pod", "multi");
    assert.equal(pod.status.qosClass, "Burstable");
    const log = await cluster.kubectl("logs", "multi", "-c", "web");
    assert.equal(log.trim(), `blue-hush-${pod.spec.nodeName}-${pod.status.podIP}`);

    assert.equal(
      (
        await cluster.kubectl(
          "exec",
          "multi",
          "-c",
          "peer",
          "--",
          "wget",
          "-qO-",
          "http://127.0.0.1:8080/",
        )
      ).trim(),
      "from-init",
    );
    assert.equal(
      (await cluster.kubectl("exec", "multi", "-c", "web", "--", "cat", "/conf/color")).trim(),
      "blue",
    );

    const failing = await cluster.tryKubectl([
      "exec",
      "multi",
      "-c",
      "peer",
      "--",
      "sh",
      "-c",
      "exit 7",
    ]);
    assert.equal(failing.code, 7);
    const echoed = await cluster.tryKubectl(["exec", "-i", "multi", "-c", "peer", "--", "cat"], {
      stdin: "through stdin\n",
    });
    assert.equal(echoed.stdout, "through stdin\n");
  });

  test("the kubelet reports a container's cgroup, and the current counters of its pod's network", async () => {
    const { spec } = await cluster.json("get", "pod", "multi");
    const scrape = async (name: string, label: string) => {
      const path = `/api/v1/nodes/${spec.nodeName}/proxy/metrics/cadvisor`;
      const parts = [`${name}{`, label, `namespace="${cluster.namespace}"`, 'pod="multi"'];
      const lines = (await cluster.fastKubectl("get", "--raw", path)).split("\n");
      return Number(
        lines.find((line) => parts.every((part) => line.includes(part)))?.split(" ")[1],
      );
    };
    const countInPod = async () => {
      const file = "/sys/class/net/eth0/statistics/rx_bytes";
      return Number(await cluster.fastKubectl("exec", "multi", "-c", "peer", "--", "cat", file));
    };

    assert.equal(
      await scrape("container_spec_memory_limit_bytes", 'container="web"'),
      64 * 2 ** 20,
    );

    // The readiness probe causes traffic.
    const before = await countInPod();
    const reported = await eventually("the counter has advanced", async () => {
      const bytes = await scrape("container_network_receive_bytes_total", 'interface="eth0"');
      return bytes > before && bytes;
    });
    assert.ok(reported <= (await countInPod()));
  });

  test("a Service's name resolves, and its cluster IP is reachable from another pod", async () => {
    await cluster.kubectl(
      "expose",
      "pod",
      "multi",
      "--port=80",
      "--target-port=8080",
      "--name=multi-svc",
    );
    await cluster.kubectl(
      "run",
      "probe",
      `--image=${image}`,
      "--restart=Never",
      "--command",
      "--",
      "sleep",
      "3600",
    );
    await cluster.fastKubectl("wait", "--for=condition=Ready", "pod/probe", "--timeout=5m");

    const ip = (await cluster.json("get", "svc", "multi-svc")).spec.clusterIP;
    const lookup = await eventually("the name resolves", async () => {
      const result = await cluster.exec(
        "probe",
        "nslookup",
        `multi-svc.${cluster.namespace}.svc.cluster.local`,
      );
      return result.stdout.includes(ip) ? result.stdout : undefined;
    });
    // Another cluster on this host may have the default CIDR.
    assert.match(lookup, /10\.\d+\.0\.10\b/);

    const body = await eventually("the service responds", () =>
      cluster.fastKubectl("exec", "probe", "--", "wget", "-qO-", `http://${ip}/`),
    );
    assert.equal(body.trim(), "from-init");

    const { clusterIP } = (
      await cluster.json("get", "service", "kubernetes", "--namespace=default")
    ).spec;
    await until(() =>
      cluster.fastKubectl("exec", "probe", "--", "sh", "-c", `nc -w 2 ${clusterIP} 443 </dev/null`),
    );
  });

  test("a LoadBalancer's external IP is reachable, and a hostNetwork pod can listen on the same port", async () => {
    await cluster.apply(`
apiVersion: v1
kind: Pod
metadata: {name: on-host}
spec:
  hostNetwork: true
  terminationGracePeriodSeconds: 1
  containers:
  - {name: web, image: "${image}", command: [sh, -c, "echo from-host > /www/index.html; httpd -f -p 80 -h /www"]}
`);
    await cluster.kubectl(
      "patch",
      "service",
      "multi-svc",
      "--patch",
      '{"spec": {"type": "LoadBalancer"}}',
    );

    await cluster.becomes("service/multi-svc", ".status.loadBalancer.ingress[0].ip");
    await cluster.becomes("pod/on-host", ".status.hostIP");
    const external = (await cluster.json("get", "service", "multi-svc")).status.loadBalancer
      .ingress[0].ip;
    const host = (await cluster.json("get", "pod", "on-host")).status.hostIP;

    const sendRequest = (address: string) =>
      eventually(`${address} responds`, () =>
        cluster.fastKubectl("exec", "probe", "--", "wget", "-qO-", `http://${address}/`),
      );
    assert.equal((await sendRequest(external)).trim(), "from-init");
    assert.equal((await sendRequest(host)).trim(), "from-host");
  });

  test("port-forward and cp carry data", async () => {
    const text = "a line to copy\n";
    await cluster.kubectl(
      "exec",
      "multi",
      "-c",
      "peer",
      "--",
      "sh",
      "-c",
      `printf '${text.trim()}\\n' > /tmp/there`,
    );
    assert.equal(
      await cluster.kubectl("exec", "multi", "-c", "peer", "--", "cat", "/tmp/there"),
      text,
    );

    await cluster.kubectl("cp", "multi:/tmp/there", `${cluster.home}/here`, "-c", "peer");
    const { readFileSync } = await import("node:fs");
    assert.equal(readFileSync(`${cluster.home}/here`, "utf8"), text);

    const body = await cluster.portForward("pod/multi", 8080, async (port) =>
      (await fetch(`http://127.0.0.1:${port}/`)).text(),
    );
    assert.equal(body.trim(), "from-init");

    await cluster.fastKubectl("delete", "pod", "multi", "probe", "--now");
    await cluster.fastKubectl("delete", "svc/multi-svc", "cm/conf", "secret/sec");
  });
}
