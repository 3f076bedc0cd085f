// The layouts follow the charts and operators that the tests name, reduced to what matters here.
import assert from "node:assert/strict";
import { test } from "node:test";
import {
  ConfigMaps,
  EndpointSlices,
  type KubeObject,
  matchesLabels,
  Pods,
  type ResourceType,
  Secrets,
  Services,
  StatefulSets,
} from "@flotilla/api";
import { readExperiment, SERVICE_LABEL } from "@flotilla/chaos-experiment";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import { parse } from "yaml";
import { findApps } from "./app.ts";
import { create, type FlagValues, type Prompt } from "./wizard.ts";

type Labels = Record<string, string>;
const SECRET_VALUE = "aHVudGVyMg==";
const fromSecret = (variable: string, name: string, key: string) => ({
  name: variable,
  valueFrom: { secretKeyRef: { name, key } },
});
const container = (name: string, image: string, port: number, more = {}) => ({
  name,
  image,
  ports: [{ name, containerPort: port }],
  ...more,
});

class Namespace {
  private readonly api = new FakeApiClient(new FakeClock());

  /**
   * Adds a StatefulSet and its pods.
   * @param own the additional labels of each pod
   */
  statefulSet(
    name: string,
    labels: Labels,
    own: Labels[],
    spec: { containers: object[]; [field: string]: unknown },
  ): this {
    this.seed(StatefulSets, name, { spec: { template: { metadata: { labels } } } });
    for (const [i, more] of own.entries()) {
      const hostname = `${name}-${i}`;
      this.seed(Pods, hostname, {
        metadata: {
          labels: { ...labels, ...more, "controller-revision-hash": "1" },
          ownerReferences: [{ kind: "StatefulSet", uid: name }],
        },
        spec: { ...spec, hostname, subdomain: name, nodeName: `worker${i + 1}` },
        status: { podIP: `10.0.0.${this.api.all(Pods).length}` },
      });
    }
    return this;
  }

  service(name: string, selector: Labels, targetPort: number | string, spec = {}): this {
    const port = typeof targetPort === "number" ? targetPort : 1000;
    const pods = this.api
      .all(Pods)
      .filter(({ metadata }) => matchesLabels(selector, metadata.labels));
    const endpoints = pods.map(({ status }) => ({ addresses: [status?.podIP] }));
    this.seed(EndpointSlices, name, { metadata: { labels: { [SERVICE_LABEL]: name } }, endpoints });
    return this.seed(Services, name, {
      spec: { clusterIP: "10.96.0.1", selector, ports: [{ port, targetPort }], ...spec },
    });
  }

  secret(name: string, ...keys: string[]): this {
    return this.seed(Secrets, name, {
      data: Object.fromEntries(keys.map((key) => [key, SECRET_VALUE])),
    });
  }

  config(text: string): this {
    return this.seed(ConfigMaps, "config", { data: { file: text } });
  }

  /** Resolves to the spec as it is written, which must be valid. */
  async create(provided: FlagValues, prompt?: Prompt) {
    const { text, note } = await create(provided, prompt, (namespace) =>
      findApps(this.api, namespace),
    );
    readExperiment(text, "new.yaml");
    assert.ok(!text.includes(SECRET_VALUE) && !text.includes("hunter2"));
    const { spec } = parse(text);
    return {
      note,
      spec,
      workload: spec.workloads?.[0],
      role: spec.roles?.[0],
      fault: spec.faults.templates[0],
    };
  }

  private seed(
    type: object,
    name: string,
    object: { metadata?: object; [field: string]: unknown },
  ): this {
    this.api.seed(type as ResourceType<KubeObject>, {
      ...object,
      metadata: { name, namespace: "default", ...object.metadata },
    });
    return this;
  }
}

const THREE = [{}, {}, {}];
const HEADLESS = { clusterIP: "None" };
const CONFIG = { name: "config", configMap: { name: "config" } };
const release = (name: string) => ({ "app.kubernetes.io/instance": name });

test("Bitnami's Redis with Sentinel, and the password in a file", async () => {
  const password = {
    env: [{ name: "REDIS_PASSWORD_FILE", value: "/secrets/redis-password" }],
    volumeMounts: [{ name: "secret", mountPath: "/secrets/" }],
  };
  const { workload, role, fault, spec, note } = await new Namespace()
    .secret("cache", "redis-password")
    .config(
      "# tls-port 6379\nsentinel monitor shop cache-node-0 6379 2\nsentinel down-after-milliseconds shop 60000",
    )
    .statefulSet("cache-node", release("cache"), THREE, {
      containers: [
        container("redis", "docker.io/bitnami/redis:7.2", 6379, password),
        container("sentinel", "docker.io/bitnami/redis-sentinel:7.2", 26379, password),
        container("metrics", "docker.io/bitnami/redis-exporter:1", 9121),
      ],
      volumes: [CONFIG, { name: "secret", secret: { secretName: "cache" } }],
    })
    .service("cache-headless", release("cache"), "sentinel", HEADLESS)
    .service("cache", release("cache"), 26379)
    .create({ app: "cache" });

  const sentinel = { masterName: "shop", port: 26379, password: "$(SENTINEL_PASSWORD)" };
  assert.deepEqual(workload.redis, { host: "cache", password: "$(PASSWORD)", sentinel });
  assert.deepEqual(workload.env[0], fromSecret("PASSWORD", "cache", "redis-password"));
  assert.equal(
    role.command[2],
    'REDISCLI_AUTH="$(cat "$REDIS_PASSWORD_FILE")" redis-cli role | grep -qx master',
  );
  assert.equal(role.labelSelector, "app.kubernetes.io/instance=cache");
  assert.deepEqual(
    [fault.untilFailover, fault.deadline, spec.expect.recovery],
    ["primary", "150s", "5m"],
  );
  assert.match(
    note,
    /^Recognized Redis in cache-node-0, .*: the container redis has the image docker.io\/bitnami\/redis:7.2 and the port 6379/,
  );
});

test("Spotahome's Redis operator, whose Sentinels have pods of their own", async () => {
  const labels = (component: string) => ({
    "redisfailovers.databases.spotahome.com/name": "a",
    component,
  });
  const namespace = new Namespace()
    .statefulSet("rfr-a", labels("redis"), THREE, {
      containers: [container("redis", "redis:6", 6379)],
    })
    .statefulSet("rfs-a", labels("sentinel"), THREE, {
      containers: [container("sentinel", "redis:6", 26379)],
    })
    .service("sentinels", labels("sentinel"), 26379);
  const { workload, role, note } = await namespace.create({ app: "rfr-a" });
  assert.deepEqual(
    [workload.redis.host, role.labelSelector],
    ["sentinels", "component=redis,redisfailovers.databases.spotahome.com/name=a"],
  );
  assert.match(note, /no password, because none was found.*name for the primary wasn't found/s);
  await assert.rejects(namespace.create({ app: "sentinels" }), /has only Sentinels/);
});

test("Bitnami's PostgreSQL, with its replica in another StatefulSet, next to another release", async () => {
  const env = [
    { name: "POSTGRES_USER", value: "shop" },
    fromSecret("POSTGRES_PASSWORD", "db", "password"),
  ];
  const pod = {
    containers: [container("postgresql", "bitnami/postgresql:16@sha256:00", 5432, { env })],
  };
  const labels = (component: string) => ({
    ...release("db"),
    "app.kubernetes.io/component": component,
  });

  const { workload, role } = await new Namespace()
    .secret("db", "password", "replication-password")
    .statefulSet("db-primary", labels("primary"), [{}], pod)
    .statefulSet("db-read", labels("read"), [{}], pod)
    .statefulSet("other", release("other"), [{}], pod)
    .service("db-primary-hl", labels("primary"), "postgresql", HEADLESS)
    .service("db-primary", labels("primary"), "postgresql")
    .service("db-read", labels("read"), "postgresql")
    .create({ app: "db-read" });

  assert.deepEqual(workload.postgres, {
    host: "db-primary",
    port: 1000,
    username: "shop",
    password: "$(PASSWORD)",
  });
  assert.deepEqual(role, {
    name: "primary",
    namespace: "default",
    labelSelector: "app.kubernetes.io/instance=db",
    service: "db-primary",
  });
});

test("Zalando's operator, whose Service for the primary has no selector", async () => {
  const env = [fromSecret("PGPASSWORD_SUPERUSER", "postgres.acid", "password")];
  const { workload, role, fault, note } = await new Namespace()
    .secret("postgres.acid", "password")
    .statefulSet(
      "acid",
      { "cluster-name": "acid" },
      [{ "spilo-role": "replica" }, { "spilo-role": "master" }],
      {
        containers: [container("postgres", "ghcr.io/zalando/spilo-16:3.2", 5432, { env })],
      },
    )
    .service("acid", { "spilo-role": "master" }, 5432, { selector: undefined })
    .service("acid-repl", { "spilo-role": "replica" }, 5432)
    .create({ app: "acid" });

  assert.deepEqual(workload.postgres, {
    host: "acid",
    port: 5432,
    password: "$(PASSWORD)",
    tls: { insecureSkipVerify: true },
  });
  assert.deepEqual(
    [role.labelSelector, role.service, fault.networkChaos.externalTargets],
    ["cluster-name=acid", "acid", ["kubernetes.default"]],
  );
  assert.match(note, /Patroni manages it/);
});

test("CloudNativePG, whose pods have no credentials", async () => {
  const { workload } = await new Namespace()
    .secret("pg-app", "username", "password", "dbname")
    .statefulSet(
      "pg",
      { "cnpg.io/cluster": "pg" },
      [{ "cnpg.io/instanceRole": "primary" }, { "cnpg.io/instanceRole": "replica" }],
      {
        containers: [container("postgres", "ghcr.io/cloudnative-pg/postgresql:17", 5432)],
      },
    )
    .service("pg-r", { "cnpg.io/cluster": "pg" }, 5432)
    .service("pg-rw", { "cnpg.io/instanceRole": "primary" }, 5432)
    .create({ app: "pg-rw" });
  assert.deepEqual(workload.postgres, {
    host: "pg-rw",
    port: 5432,
    username: "$(USERNAME)",
    password: "$(PASSWORD)",
    database: "$(DATABASE)",
  });
  assert.deepEqual(workload.env[2], fromSecret("DATABASE", "pg-app", "dbname"));
});

const simple = (main: object, more = {}, own: Labels[] = THREE) =>
  new Namespace().statefulSet("db", { app: "db" }, own, { containers: [main], ...more });

test("etcd's members are addressed by name, and every action gives a valid file", async () => {
  const namespace = simple(
    container("etcd", "quay.io/coreos/etcd:v3.5", 2379, {
      envFrom: [{ secretRef: { name: "auth" } }],
    }),
  );
  namespace.secret("auth", "ETCD_ROOT_PASSWORD");
  for (const action of ["partition", "power-off", "pod-kill", "pause", "isolate", "delay"]) {
    const { workload, spec } = await namespace.create({ app: "db", action });
    assert.deepEqual(workload.etcd, {
      endpoints: ["db-0.db:2379", "db-1.db:2379", "db-2.db:2379"],
      username: "root",
      password: "$(PASSWORD)",
    });
    assert.deepEqual(spec.explore.targets, [{ namespace: "default", labelSelector: "app=db" }]);
  }
});

test("NATS needs JetStream, and its token comes from the variable that the configuration names", async () => {
  const nats = (config: string) =>
    simple(container("nats", "nats:2.10", 4222, { env: [fromSecret("T", "auth", "t")] }), {
      volumes: [CONFIG],
    })
      .secret("auth", "t")
      .config(config)
      .create({ app: "db" });
  const { workload } = await nats('{"jetstream": {}, "authorization": {"token": $T}}');
  assert.deepEqual(
    [workload.nats.token, workload.nats.replicas, workload.env],
    ["$(TOKEN)", 3, [fromSecret("TOKEN", "auth", "t")]],
  );
  await assert.rejects(nats("port: 4222"), /enable JetStream/);
  await assert.rejects(nats("jetstream {}\nauthorization { user: a }"), /requires credentials/);
});

test("an unknown image on a known port is asked about", async () => {
  const namespace = simple(container("db", "example.com/our-db", 5432), {}, [{}]).service(
    "db",
    { app: "db" },
    5432,
  );

  await assert.rejects(
    namespace.create({ app: "db" }),
    /--system postgres .*our-db, which is unknown, but the port 5432.*\n.*--system none/,
  );
  assert.equal(
    (await namespace.create({ app: "db", system: "postgres" })).fault.physicalmachineChaos.nodeOf,
    "primary",
  );
  assert.equal(
    (await namespace.create({ app: "db", system: "none", action: "pod-kill" })).workload,
    undefined,
  );

  await assert.rejects(
    namespace.create({ app: "db", system: "redis" }),
    /--system can't be "redis" here; use postgres, none/,
  );
  await assert.rejects(
    namespace.create({ app: "db", system: "none", secret: "a/b" }),
    /--secret does not apply/,
  );
});

test("a sidecar of a web server is asked about", async () => {
  const containers = [container("web", "shop", 80), container("redis", "redis", 6379)];
  await assert.rejects(
    simple({}, { containers }).service("db", { app: "db" }, 80).create({ app: "db" }),
    /none: send HTTP requests/,
  );
});

test("Services and Secrets that can't be told apart are asked about", async () => {
  const env = [fromSecret("A", "db", "admin-password"), fromSecret("B", "db", "app-password")];
  const namespace = simple(container("db", "postgres", 5432, { env }), {}, [{ n: "1" }, { n: "2" }])
    .secret("db", "admin-password", "app-password")
    .service("one", { n: "1" }, 5432)
    .service("two", { n: "2" }, 5432);
  await assert.rejects(
    namespace.create({ app: "db" }),
    /leads to only the primary\? .*--service one .*db-0.*--service two/s,
  );
  await assert.rejects(
    namespace.create({ app: "db", service: "two" }),
    /--secret db\/admin-password .*--secret db\/app-password/s,
  );
  const inputs = ["", "two", "2"];
  const { workload } = await namespace.create({ app: "db" }, async () => inputs.shift() ?? "");
  assert.deepEqual(
    [workload.postgres.host, workload.env],
    ["two", [fromSecret("PASSWORD", "db", "app-password")]],
  );
});

test("setups for which the file wouldn't work are refused", async () => {
  const refused = (namespace: Namespace, why: RegExp) =>
    assert.rejects(namespace.create({ app: "db" }), why);
  await refused(simple(container("db", "bitnami/redis-cluster", 6379)), /Redis Cluster/);
  await refused(
    simple(container("db", "etcd", 2379, { args: ["--listen-client-urls=https://0.0.0.0:2379"] })),
    /uses TLS/,
  );
  await refused(
    simple(container("db", "postgres", 5432)).service("db", { app: "db" }, 5432),
    /no Service leads to only the primary/,
  );
  const shared = simple(container("db", "etcd", 2379)).statefulSet("web", { app: "db" }, [{}], {
    containers: [container("web", "shop", 80)],
  });
  await refused(shared, /also select web-0/);
});
