import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { describe, test } from "node:test";
import { seededRandom } from "@flotilla/base";
import { parseObjects } from "@flotilla/kubectl/objects/files.ts";
import { parse } from "yaml";
import { readConfig } from "../input/config.ts";
import { writeCheckFile } from "./check-file.ts";
import { adapt, adaptSupporting } from "./index.ts";

const HEADER = "apiVersion: flotilla.dev/v1alpha1\nkind: Check\n";

function run(documents: string[], checkFile = HEADER, supportingDocuments: string[] = []) {
  const source = "app.yaml";
  const read = (texts: string[]) =>
    parseObjects({ source, text: texts.join("\n---\n") }).map((object) => ({ source, object }));
  const config = readConfig({ name: "check.yaml", text: checkFile }, []);
  const env = { nowMs: Date.UTC(2027, 0), random: seededRandom(1) };
  const supporting =
    supportingDocuments.length > 0
      ? adaptSupporting({ manifests: read(supportingDocuments), config }, env)
      : undefined;
  const input = {
    manifests: read(documents),
    prerequisites: [],
    namespace: undefined,
    config,
    supporting,
  };
  const adaptation = adapt(input, env);
  const get = (kind: string, name = "web"): any =>
    adaptation.objects.find((each) => each.kind === kind && each.metadata.name === name);
  return {
    ...adaptation,
    get,
    pod: get("Deployment")?.spec.template.spec,
    subjects: adaptation.substitutions.flatMap(({ subjects }) => subjects),
  };
}

const object = (type: string, name: string, fields: string) => {
  const [apiVersion, kind] = type.split(" ");
  return `{apiVersion: ${apiVersion}, kind: ${kind}, metadata: {name: ${name}}, ${fields}}`;
};

function deployment({
  name = "web",
  type = "apps/v1 Deployment",
  spec = "",
  pod = "",
  container = "",
} = {}) {
  const containers = `containers: [{name: app, image: "web:1", ${container}}]`;
  const template = `template: {metadata: {labels: {app: ${name}}}, spec: {${containers}, ${pod}}}`;
  return object(
    type,
    name,
    `spec: {selector: {matchLabels: {app: ${name}}}, ${template}, ${spec}}`,
  );
}

const SERVICE = object(
  "v1 Service",
  "web",
  "spec: {selector: {app: web}, ports: [{name: http, port: 80, targetPort: 8080}]}",
);
const decode = (value: string) => Buffer.from(value, "base64").toString();
const repel = (app: string) =>
  `affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: ${app}}}}]}}`;

test("manifests that run as they are need no substitution", () => {
  const { substitutions, cluster } = run([deployment(), SERVICE]);
  assert.deepEqual([substitutions, cluster], [[], { workers: [{}, {}, {}], capacity: {} }]);
});

describe("normalization", () => {
  test("an empty key is absent, and an unknown field is dropped and reported", () => {
    const { pod, subjects } = run([deployment({ pod: "volumes: null", container: "imag: a" })]);
    assert.deepEqual(pod, { containers: [{ name: "app", image: "web:1", resources: {} }] });
    assert.deepEqual(subjects, ["spec.template.spec.containers[0].imag of Deployment web"]);
  });

  test("a wrong type is reported with the file, the object and the field", () => {
    for (const type of ["v1, kind: Pod", "example.test/v1, kind: Widget"]) {
      assert.throws(
        () => run([`{apiVersion: ${type}, metadata: {name: web, annotations: {a: 5}}}`]),
        {
          message:
            /^app\.yaml: (Pod|Widget) web: .*cannot unmarshal number .*annotations of type string$/,
        },
      );
    }
  });

  test("placeholders are filled where the API needs it, and a script keeps its own", () => {
    const documents = [deployment({ spec: "replicas: $COUNT", container: "args: [$HOME, $MODE]" })];
    const guessed = run(documents);
    assert.deepEqual(guessed.missing.variables, { COUNT: "2" });
    assert.deepEqual(guessed.pod.containers[0].args, ["$HOME", "$MODE"]);

    const given = run(documents, `${HEADER}variables: {COUNT: 3, MODE: fast}`);
    assert.equal(given.get("Deployment").spec.replicas, 3);
    assert.deepEqual(given.pod.containers[0].args, ["$HOME", "fast"]);
  });

  test("an Ingress of a removed API version is converted", () => {
    const paths = "[{backend: {serviceName: web, servicePort: http}}]";
    const { get } = run([
      object("extensions/v1beta1 Ingress", "web", `spec: {rules: [{http: {paths: ${paths}}}]}`),
    ]);
    assert.deepEqual(get("Ingress").spec.rules[0].http.paths[0].backend, {
      service: { name: "web", port: { name: "http" } },
    });
  });
});

describe("custom resources", () => {
  const rollout = deployment({
    type: "argoproj.io/v1alpha1 Rollout",
    spec: "strategy: {canary: {maxSurge: 1, steps: []}}",
  });

  test("a Rollout runs as a Deployment, which its autoscaler then scales", () => {
    const target = "scaleTargetRef: {apiVersion: argoproj.io/v1alpha1, kind: Rollout, name: web}";
    const { get } = run([
      rollout,
      object(
        "autoscaling/v2 HorizontalPodAutoscaler",
        "web",
        `spec: {${target}, minReplicas: 2, maxReplicas: 3}`,
      ),
    ]);
    assert.deepEqual(get("Deployment").spec.strategy, { rollingUpdate: { maxSurge: 1 } });
    assert.equal(get("Deployment").spec.replicas, 2);
    assert.equal(get("HorizontalPodAutoscaler").spec.scaleTargetRef.kind, "Deployment");
  });

  test("they stay if the manifests define their kind, and are skipped otherwise", () => {
    const definition = object(
      "apiextensions.k8s.io/v1 CustomResourceDefinition",
      "rollouts.argoproj.io",
      "spec: {group: argoproj.io, scope: Namespaced, names: {kind: Rollout}}",
    );
    const { objects, subjects } = run([
      definition,
      rollout,
      object("monitoring.coreos.com/v1 ServiceMonitor", "web", "spec: {}"),
    ]);
    assert.deepEqual(
      objects.map(({ kind }) => kind),
      ["CustomResourceDefinition", "Rollout"],
    );
    assert.deepEqual(subjects, ["ServiceMonitor web"]);
  });

  test("the routes of each controller become the same rule of an Ingress", () => {
    const routes = {
      "traefik.io/v1alpha1 IngressRoute":
        "routes: [{match: 'Host(`shop.test`) && PathPrefix(`/a`)', services: [{name: web, port: http}]}]",
      "networking.istio.io/v1 VirtualService":
        "hosts: [shop.test], gateways: [edge], http: [{match: [{uri: {prefix: /a}}], route: [{destination: {host: web.default.svc}}]}]",
      "projectcontour.io/v1 HTTPProxy":
        "virtualhost: {fqdn: shop.test}, routes: [{conditions: [{prefix: /a}], services: [{name: web, port: 80}]}]",
      "route.openshift.io/v1 Route":
        "host: shop.test, path: /a, to: {name: web}, port: {targetPort: 8080}, tls: null",
      "gateway.networking.k8s.io/v1 HTTPRoute":
        "hostnames: [shop.test], rules: [{matches: [{path: {value: /a}}], backendRefs: [{name: web, port: 80}]}]",
    };
    const backend = { service: { name: "web", port: { number: 80 } } };
    const rules = [
      { host: "shop.test", http: { paths: [{ path: "/a", pathType: "Prefix", backend }] } },
    ];

    for (const [type, spec] of Object.entries(routes)) {
      const [, ingress, ...others] = run([SERVICE, object(type, "web", `spec: {${spec}}`)])
        .objects as any[];
      assert.deepEqual([ingress.spec, others], [{ rules }, []], type);
    }
  });

  test("a Certificate gets a real one for its hosts", () => {
    const { get } = run([
      object(
        "cert-manager.io/v1 Certificate",
        "web",
        "spec: {secretName: tls, dnsNames: [shop.test]}",
      ),
    ]);
    assert.ok(
      new X509Certificate(decode(get("Secret", "tls").data["tls.crt"])).checkHost("shop.test"),
    );
  });
});

describe("what is missing", () => {
  const fromSecret = (key: string, fields = "") =>
    `{name: ${key}, valueFrom: {secretKeyRef: {name: env, key: ${key}, ${fields}}}}`;

  test("only missing and unreadable keys are made up, and the check file overrides all", () => {
    const documents = [
      deployment({
        container: `env: [${fromSecret("A")}, ${fromSecret("B")}, ${fromSecret("C", "optional: true")}]`,
      }),
      object("v1 Secret", "env", "data: {A: YQ==, D: 'ENC[AES256_GCM,data:x]'}, sops: {}"),
    ];
    const { get, missing } = run(documents);
    assert.equal(decode(get("Secret", "env").data.A), "a");
    assert.deepEqual(Object.keys(missing.secrets["env"] ?? {}).sort(), ["B", "D"]);

    const given = run(documents, `${HEADER}secrets: {env: {A: x, B: 1, D: z}}`);
    assert.deepEqual(Object.values<string>(given.get("Secret", "env").data).map(decode), [
      "x",
      "1",
      "z",
    ]);
    assert.deepEqual(given.missing.secrets, {});
  });

  test("the file of --init proposes stand-ins with the manifests' logins, and completes them", () => {
    const env = [
      "{name: DB_HOST, value: shop.rds.amazonaws.com}",
      "{name: DB_USER, value: shop}",
      "{name: CACHE, value: 'redis://:hunter2@cache:6379'}",
      "{name: OWN, value: 'mysql://web/'}",
      fromSecret("POSTGRES_URL"),
    ];
    const documents = [deployment({ container: `env: [${env.slice(2)}]` }), SERVICE];
    const text = writeCheckFile(run(documents));
    assert.doesNotMatch(text, /hunter2/);
    assert.deepEqual(
      parse(text).standIns.map(({ type }: { type: string }) => type),
      ["redis", "postgres"],
    );
    const { get, missing } = run(documents, text);
    assert.deepEqual(missing.secrets, {});
    assert.deepEqual(
      get("Service", "cache").spec.selector,
      get("StatefulSet", "redis-stand-in").metadata.labels,
    );

    const managed = [deployment({ container: `env: [${env.slice(0, 2)}]` })];
    const { pod, get: getManaged } = run(managed, writeCheckFile(run(managed)));
    assert.equal(pod.containers[0].env[0].value, "postgres-stand-in.default.svc.cluster.local");
    const [server] = getManaged("StatefulSet", "postgres-stand-in").spec.template.spec.containers;
    assert.deepEqual(server.env[0], { name: "POSTGRES_USER", value: "shop" });
  });
});

test("an image is replaced whatever its tag, and a replacement that applies to none is an error", () => {
  assert.equal(
    run([deployment()], `${HEADER}images: {web: "web:dev"}`).pod.containers[0].image,
    "web:dev",
  );
  assert.throws(
    () => run([deployment()], `${HEADER}images: {"web:2": a}`),
    /no container has the image web:2/,
  );
});

test("a misspelled name in the check file is an error", () => {
  assert.throws(() => run([deployment()], `${HEADER}variables: {TGA: a}`), /no placeholder TGA/);
  assert.throws(() => run([deployment()], `${HEADER}secrets: {evn: {A: a}}`), /the Secret evn/);
});

test("a made-up image isn't one of Docker Hub", () => {
  const adaptImage = (image: string) =>
    run([deployment().replace("web:1", image)]).pod.containers[0].image;
  assert.deepEqual(["$REGISTRY/web:$TAG", " "].map(adaptImage), [
    "registry.invalid/web:tag",
    "unset.invalid/app",
  ]);
});

describe("nodes and volumes", () => {
  test("workers get the old label for zones if a pod needs it", () => {
    const key = "failure-domain.beta.kubernetes.io/zone";
    const { cluster } = run([deployment({ pod: `nodeSelector: {${key}: a}` })]);
    assert.equal(cluster.workers[0]?.[key], "a");
  });

  test("workers get the labels of the first pool, and a contradiction is reported", () => {
    const { cluster, get, subjects } = run([
      deployment({ pod: "nodeSelector: {pool: apps}" }),
      deployment({ name: "jobs", pod: "nodeSelector: {pool: batch}" }),
    ]);
    assert.deepEqual(cluster.workers[2], { pool: "apps" });
    assert.deepEqual(get("Deployment", "jobs").spec.template.spec.nodeSelector, {});
    assert.ok(subjects.includes("pool of Deployment jobs"));
  });

  test("anti-affinity gets as many workers as it needs, and no spare one", () => {
    const count = (...documents: string[]) => run(documents).cluster.workers.length;
    assert.equal(count(deployment({ spec: "replicas: 4", pod: repel("web") })), 4);
    assert.equal(count(deployment({ spec: "replicas: 4" })), 3);
  });

  test("with fewer replicas, a budget still allows none, some or all of them to be evicted", () => {
    const countEvictions = (limit: string) => {
      const budget = object(
        "policy/v1 PodDisruptionBudget",
        "web",
        `spec: {${limit}, selector: {}}`,
      );
      return run([deployment({ spec: "replicas: 10" }), budget]).get("PodDisruptionBudget").spec
        .maxUnavailable;
    };
    const limits = [
      "minAvailable: 10",
      "minAvailable: 80%",
      "maxUnavailable: 5",
      "maxUnavailable: 100%",
    ];
    assert.deepEqual(limits.map(countEvictions), [0, 2, 3, 4]);
  });

  test("a large StatefulSet is reduced together with its budget", () => {
    const set = deployment({ type: "apps/v1 StatefulSet", spec: "replicas: 12" });
    const budget = object(
      "policy/v1 PodDisruptionBudget",
      "web",
      "spec: {minAvailable: 11, selector: {}}",
    );
    const { get } = run([set, budget]);
    assert.equal(get("StatefulSet").spec.replicas, 9);
    assert.deepEqual(get("PodDisruptionBudget").spec, { selector: {}, maxUnavailable: 1 });
  });

  test("a ReadWriteOnce claim gets a cloud's disk, and a shared one a directory", () => {
    const withClaim = (mode: string, storageClass = "gp3") =>
      run([
        deployment({ pod: "volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]" }),
        object(
          "v1 PersistentVolumeClaim",
          "data",
          `spec: {storageClassName: ${storageClass}, accessModes: [${mode}]}`,
        ),
      ]);

    const { get, cluster } = withClaim("ReadWriteOnce");
    assert.equal(get("PersistentVolumeClaim", "data").spec.storageClassName, "cloud-disk");
    assert.deepEqual(cluster.cloudZones, ["zone-a"]);
    const local = withClaim("ReadWriteOnce", "local-path");
    assert.equal(local.get("PersistentVolumeClaim", "data").spec.storageClassName, "standard");
    assert.deepEqual(withClaim("ReadWriteMany").pod.volumes, [{ name: "data", emptyDir: {} }]);
  });
});

test("hooks that only an upgrade runs are skipped, and remembered", () => {
  const hook = (name: string, events: string) =>
    `{apiVersion: batch/v1, kind: Job, metadata: {name: ${name}, annotations: {helm.sh/hook: "${events}"}}, spec: {template: {spec: {containers: [{name: a, image: "a:1"}]}}}}`;
  const { objects, upgradeHooks } = run([
    hook("both", "post-install, pre-upgrade"),
    hook("later", "pre-upgrade"),
    hook("end", "pre-delete"),
  ]);
  assert.deepEqual(
    objects.map(({ metadata }) => metadata.name),
    ["both"],
  );
  assert.deepEqual(upgradeHooks, ["Job both", "Job later"]);
});

test("an operator of --with keeps its custom resources, gets its image, and stays off the workers", () => {
  const names = "names: {kind: Db, plural: dbs}, scope: Namespaced, versions: []";
  const operator = [
    object(
      "apiextensions.k8s.io/v1 CustomResourceDefinition",
      "dbs.a.io",
      `spec: {group: a.io, ${names}}`,
    ),
    deployment({ name: "operator" }),
  ];
  const application = [object("a.io/v1 Db", "db", "spec: {image: db}")];
  const { get, supporting } = run(
    application,
    `${HEADER}images: {web: operator, db: ours}`,
    operator,
  );

  assert.equal(get("Db", "db").spec.image, "ours");
  assert.match(JSON.stringify(supporting), /"image":"operator".*"nodeSelector":{"node-role/);
  assert.equal(run(application).get("Db", "db"), undefined);
});

test("the application reaches the Services and Secrets that --with installs beside it", () => {
  const database = [
    deployment({ name: "db" }),
    object("v1 Service", "db", "spec: {selector: {app: db}, ports: [{port: 5432}]}"),
    object("v1 Secret", "db-login", "stringData: {password: real}"),
    object("v1 Secret", "db-admin", "stringData: {password: unused}"),
  ];
  const web = deployment({ container: "envFrom: [{secretRef: {name: db-login}}]" });
  const { get, supporting } = run([web], HEADER, database);

  assert.ok(supporting.every(({ metadata }) => metadata.namespace === "check-with"));
  assert.equal(get("Service", "db").spec.externalName, "db.check-with.svc.cluster.local");
  assert.equal(get("Secret", "db-login").stringData.password, "real");
  assert.equal(get("Secret", "db-admin"), undefined);
});

test("the new pod of a Deployment with a disk avoids the old one's node, unless it asks for it", () => {
  const claim = object("v1 PersistentVolumeClaim", "data", "spec: {accessModes: [ReadWriteOnce]}");
  const volumes = "volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]";
  const getAffinity = (pod: string) => run([claim, deployment({ pod })]).pod.affinity;
  assert.ok(getAffinity(volumes).podAntiAffinity);
  assert.equal(getAffinity(`${volumes}, affinity: {podAffinity: {}}`).podAntiAffinity, undefined);
});
