import assert from "node:assert/strict";
import { generateKeyPairSync } from "node:crypto";
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";
import { test } from "node:test";
import { clusterLayout } from "@flotilla/cluster-spec";
import { FakeClock } from "@flotilla/testing";
import { exportLogs } from "./bundle.ts";
import { summarizePod } from "./live-state.ts";
import { createRedactor, valuesOfSecrets } from "./redact.ts";

const base64 = (text: string) => Buffer.from(text).toString("base64");

test("the bundle of a stopped and damaged cluster has its logs, but no credentials", async (t) => {
  const home = realpathSync(mkdtempSync(join(tmpdir(), "export-logs-")));
  t.after(() => rmSync(home, { recursive: true }));
  const layout = clusterLayout(join(home, "demo"));
  const node = layout.node("cp1");
  const key = generateKeyPairSync("ec", { namedCurve: "P-256" })
    .privateKey.export({ type: "pkcs8", format: "pem" })
    .toString();
  const leaked = {
    dashboard: "dashb0ardT0ken",
    cloud: "cl0udT0ken",
    proxy: "pr0xy p@ss",
    otherProxy: "fr0mTheShell",
    registry: "reg1stryPass",
    jwt: "eyJhbGciOiJSUzI1NiJ9.eyJzdWIiOiJ4In0.c2lnbmF0dXJl",
    bootstrap: "abcdef.0123456789abcdef",
    kubeconfig: base64(key),
  };
  const files = {
    [layout.clusterFile]: "{ damaged",
    [layout.adminKubeconfig]: `client-key-data: ${leaked.kubeconfig}`,
    [join(layout.state, "dashboard.json")]: JSON.stringify({ token: leaked.dashboard }),
    [join(layout.state, "proxies.json")]: JSON.stringify({
      https: `http://ana:${encodeURIComponent(leaked.proxy)}@proxy:3128`,
    }),
    [join(layout.cloud, "token")]: leaked.cloud,
    [layout.registriesFile]: `configs:\n  r.example:\n    auth:\n      password: "${leaked.registry}"\n`,
    [join(layout.logs, "flotillad.log")]:
      `started\n${Object.values(leaked).join("\n")}\n${JSON.stringify({ key })}\nstopped\n`,
    [join(node.pki, "ca.key")]: key,
    [join(node.etcdData, "wal.log")]: "Secret data",
    [join(node.kubelet, "pods/1/volumes/secret/a.log")]: "Secret data",
    [join(node.logs, "audit.log")]: "Secret data",
    [join(node.logs, "kubelet.log")]:
      `${"old line\n".repeat(300_000)}Exec lifecycle hook ([sh]) failed: Secret data\nlast line\n`,
    [join(node.manifests, "etcd.yaml")]: "kind: Pod",
    [join(node.podLogs, "kube-system_operator_3/manager/0.log")]: "Secret data",
    [join(node.podLogs, "kube-system_etcd-cp1_2/sidecar/0.log")]: "Secret data",
    [join(node.podLogs, "default_app_1/app/0.log")]: "Secret data",
    [join(node.podLogs, "kube-system_etcd-cp1_2/etcd/0.log")]: key.replace(
      /^/gm,
      "2026-01-01T00:00:00Z stderr F ",
    ),
  };
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }
  symlinkSync(join(node.etcdData, "wal.log"), join(node.logs, "planted.log"));

  const out = join(home, "out");
  const proxies = [`bob:${leaked.otherProxy}@proxy:3128`];
  const { missing, checkedForSecrets } = await exportLogs(layout.state, out, {
    clock: new FakeClock(),
    doctor: async () => "healthy",
    proxies,
  });

  const entries = readdirSync(out, { recursive: true, withFileTypes: true }).filter(
    (entry) => !entry.isDirectory(),
  );
  const names = entries.map(({ parentPath, name }) => relative(out, join(parentPath, name))).sort();
  const ofNode = [
    join(node.manifests, "etcd.yaml"),
    join(node.logs, "kubelet.log"),
    join(node.podLogs, "kube-system_etcd-cp1_2/etcd/0.log"),
  ];
  const expected = [
    "cluster.json",
    "doctor.txt",
    "logs/flotillad.log",
    "missing.txt",
    "version.txt",
  ];
  assert.deepEqual(
    names,
    [...expected, ...ofNode.map((path) => relative(layout.state, path))].sort(),
  );
  const all = names.map((name) => readFileSync(join(out, name), "utf8")).join("\n");
  const keyLines = key.split("\n").filter((line) => /^[^-]/.test(line));
  for (const secret of [...Object.values(leaked), ...keyLines, "Secret data"]) {
    assert.ok(!all.includes(secret), secret);
  }
  for (const kept of [
    "started\n",
    "stopped\n",
    "[earlier lines are omitted]\nold line\n",
    "last line\n",
  ]) {
    assert.ok(all.includes(kept), kept);
  }
  assert.equal(checkedForSecrets, false);
  assert.match(missing.join("\n"), /flotillad is not running/);
  assert.match(missing.join("\n"), /planted.log: it is a symbolic link/);
});

test("the values of Secrets are redacted in any encoding, and ordinary text is kept", () => {
  const data = {
    password: base64('hunter "2"\n'),
    namespace: base64("kube-system"),
    enabled: base64("true"),
  };
  const redact = createRedactor(valuesOfSecrets([{ data }]));
  assert.equal(
    redact(`hunter "2" hunter \\"2\\" hunter%20%222%22 ${data.password}`),
    "[redacted] [redacted] [redacted] [redacted]",
  );
  assert.equal(
    redact("via http://ana:p@ss@proxy:3128/ and ?token=abc&x=1"),
    "via http://[redacted]@proxy:3128/ and ?token=[redacted]&x=1",
  );
  const ordinary = `true kube-system container ${"4f".repeat(32)} --token-auth-file=/etc/tokens.csv https://127.0.0.1:6443/api`;
  assert.equal(redact(ordinary), ordinary);
});

test("a pod is exported without its environment, commands, annotations and output", () => {
  const container = {
    name: "db",
    image: "postgres",
    env: [{ name: "P", value: "private" }],
    args: ["private"],
  };
  const state = { terminated: { exitCode: 3, message: "private" } };
  const summary = summarizePod({
    metadata: {
      name: "db",
      annotations: { "kubectl.kubernetes.io/last-applied-configuration": "private" },
    },
    spec: { containers: [container] },
    status: {
      containerStatuses: [
        { name: "db", image: "postgres", imageID: "", ready: false, restartCount: 1, state },
      ],
    },
  });
  assert.doesNotMatch(JSON.stringify(summary), /private/);
  assert.match(JSON.stringify(summary), /"image":"postgres".*"exitCode":3/);
});
