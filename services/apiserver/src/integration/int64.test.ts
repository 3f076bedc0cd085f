/** 64-bit integers round-trip exactly through every write and read path. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { encodeProtobuf, type KubeObject, resourceType } from "@flotilla/api";
import { normalizeInt64, readJson, silentLogger } from "@flotilla/base";
import { type ApiClient, createClient } from "@flotilla/client";
import { systemClock, systemRandom } from "@flotilla/process";
import { eventually, freePort } from "@flotilla/testing";
import * as fc from "fast-check";
import { Caller } from "./caller.ts";
import { Harness } from "./harness.ts";
import { HookServer, patch } from "./hook-server.ts";

let grpcPort: number;
const harness = new Harness({ flags: () => [`--grpc-port=${grpcPort}`] });
const hooks = new HookServer();
let admin: Caller;
let client: ApiClient;
const GROUP = "numbers.example.com";
const Meters = resourceType<KubeObject>(GROUP, "v1", "meters", "Meter");
const meters = (rest = "", version = "v1"): string =>
  `/apis/${GROUP}/${version}/namespaces/default/meters${rest}`;
const MAX = 2n ** 63n - 1n;

/**
 * The webhook copies the count into `hooked`. The rule compares the count with its text, so CEL
 * must see all digits, too.
 */
const SPEC = {
  type: "object",
  "x-kubernetes-preserve-unknown-fields": true,
  properties: {
    count: { type: "integer", format: "int64" },
    text: { type: "string" },
    limit: { type: "integer", default: MAX },
    tags: { type: "array", "x-kubernetes-list-type": "set", items: { type: "integer" } },
    items: {
      type: "array",
      "x-kubernetes-list-type": "map",
      "x-kubernetes-list-map-keys": ["id"],
      items: {
        type: "object",
        required: ["id"],
        properties: { id: { type: "integer" }, note: { type: "string" } },
      },
    },
  },
  "x-kubernetes-validations": [
    { rule: "string(self.count) == self.text", message: "the count is not the text" },
  ],
};
const version = (name: string, storage: boolean) => ({
  name,
  served: true,
  storage,
  subresources: { status: {} },
  schema: {
    openAPIV3Schema: {
      type: "object",
      properties: {
        spec: SPEC,
        status: { type: "object", properties: { seen: { type: "integer" } } },
      },
    },
  },
  additionalPrinterColumns: [{ name: "Count", type: "integer", jsonPath: ".spec.count" }],
});

before(async () => {
  grpcPort = await freePort();
  await harness.start(1);

  const file = (name: string) => readFileSync(join(harness.dir, name), "utf8");
  const deps = { clock: systemClock, random: systemRandom, log: silentLogger, readFile: file };
  const tls = { ca: file("ca.crt"), cert: file("admin.crt"), key: file("admin.key") };
  const servers = {
    server: `https://127.0.0.1:${harness.port(0)}`,
    grpcServers: [`127.0.0.1:${grpcPort}`],
  };
  client = createClient(deps, {
    ...servers,
    tls,
    credentials: { kind: "none" },
    userAgent: "test",
  });
  admin = Caller.admin(harness);

  await hooks.start(harness);
  hooks.handlers.set("/convert", ({ objects, desiredAPIVersion }) => ({
    result: { status: "Success" },
    convertedObjects: objects.map((object: object) => ({
      ...object,
      apiVersion: desiredAPIVersion,
    })),
  }));
  hooks.handlers.set("/copy", ({ object }) =>
    patch({ op: "add", path: "/spec/hooked", value: object.spec.count }),
  );

  const webhook = {
    clientConfig: hooks.clientConfig(harness, "/convert"),
    conversionReviewVersions: ["v1"],
  };
  const names = { plural: "meters", singular: "meter", kind: "Meter", listKind: "MeterList" };
  const spec = {
    group: GROUP,
    scope: "Namespaced",
    names,
    versions: [version("v1", true), version("v2", false)],
  };
  const crd = {
    metadata: { name: `meters.${GROUP}` },
    spec: { ...spec, conversion: { strategy: "Webhook", webhook } },
  };
  const created = await admin.post("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", crd);
  assert.equal(created.status, 201, created.text);

  const rule = {
    operations: ["CREATE", "UPDATE"],
    apiGroups: [GROUP],
    apiVersions: ["v1"],
    resources: ["meters"],
  };
  const hook = {
    name: "copy.example.com",
    clientConfig: hooks.clientConfig(harness, "/copy"),
    rules: [rule],
  };
  const copies = { ...hook, sideEffects: "None", admissionReviewVersions: ["v1"] };
  await admin.post("/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations", {
    metadata: { name: "copy" },
    webhooks: [copies],
  });

  await eventually(
    "the kind is served",
    async () => (await admin.request(meters("", "v2"))).status === 200,
  );
});
after(() => {
  client.close();
  hooks.stop();
  harness.stop();
});

const meter = (name: string, count: bigint): any => ({
  apiVersion: `${GROUP}/v1`,
  kind: "Meter",
  metadata: { name },
  spec: {
    count: normalizeInt64(count),
    text: String(count),
    free: { deep: [{ id: normalizeInt64(count) }] },
    tags: [normalizeInt64(count)],
  },
});
const sendJson = async (
  path: string,
  method: string,
  type: string,
  body: unknown,
): Promise<any> => {
  const text = typeof body === "string" ? body : JSON.stringify(body);
  const reply = await admin.request(path, {
    method,
    body: text,
    headers: { "content-type": type },
  });
  assert.ok(reply.status < 300, reply.text);
  return readJson(reply.text);
};

/**
 * Each route stores a meter with this count under the name "m", where one with another count
 * already is.
 */
const ROUTES: Record<string, (count: bigint) => Promise<unknown>> = {
  "JSON body": async (count) =>
    sendJson(meters("/m"), "PUT", "application/json", {
      ...(await live()),
      ...meter("m", count),
      metadata: (await live()).metadata,
    }),
  "YAML body": async (count) => {
    const { resourceVersion } = (await live()).metadata;
    const yaml = `metadata: {name: m, resourceVersion: "${resourceVersion}"}\nspec: {count: ${count}, text: "${count}", free: {deep: [id: ${count}]}, tags: [${count}]}`;
    return sendJson(meters("/m"), "PUT", "application/yaml", yaml);
  },
  "JSON patch": (count) => {
    const { spec } = meter("m", count);
    const operations = Object.keys(spec).map((key) => ({
      op: "add",
      path: `/spec/${key}`,
      value: spec[key],
    }));
    return sendJson(meters("/m"), "PATCH", "application/json-patch+json", [
      ...operations,
      { op: "test", path: "/spec/count", value: spec.count },
    ]);
  },
  "merge patch": (count) =>
    sendJson(meters("/m"), "PATCH", "application/merge-patch+json", {
      spec: meter("m", count).spec,
    }),
  "server-side apply": (count) =>
    sendJson(
      meters("/m?fieldManager=a&force=true"),
      "PATCH",
      "application/apply-patch+yaml",
      meter("m", count),
    ),
  gRPC: (count) =>
    client.patch(
      Meters,
      "m",
      { type: "merge", body: { spec: meter("m", count).spec } },
      { namespace: "default" },
    ),
};
const live = async (): Promise<any> => readJson((await admin.request(meters("/m"))).text);
const int64 = fc.oneof(
  fc.constantFrom(MAX, -MAX - 1n, 2n ** 53n, 2n ** 53n + 1n, -(2n ** 53n) - 1n, 0n),
  fc.bigInt({ min: -MAX - 1n, max: MAX }),
);

test("a custom resource keeps its numbers by every route, through webhooks, rules and conversion", async () => {
  const created = await admin.post(meters(), meter("m", 1n));
  assert.equal(created.status, 201, created.text);
  for (const [route, write] of Object.entries(ROUTES)) {
    const property = fc.asyncProperty(int64, async (count) => {
      await write(count);
      const number = normalizeInt64(count);
      for (const { spec } of [
        await live(),
        readJson<any>((await admin.request(meters("/m", "v2"))).text),
      ]) {
        const { hooked, free, tags, limit } = spec;
        assert.deepEqual(
          [spec.count, hooked, free.deep[0].id, tags.at(-1), limit],
          [number, number, number, number, MAX],
          route,
        );
      }
    });
    await fc.assert(property, { numRuns: 4 });
  }
});

test("every read path preserves all digits", async () => {
  await admin.post(meters(), meter("r", MAX));
  const path = meters("/r");
  const status = await sendJson(
    `${path}/status`,
    "PATCH",
    "application/merge-patch+json",
    `{"status":{"seen":${MAX - 1n}}}`,
  );
  assert.equal(status.status.seen, MAX - 1n);

  const accept = async (type: string, from = path) =>
    (await admin.request(from, { headers: { accept: type } })).text;
  assert.match(await accept("application/json", meters()), new RegExp(`"count":${MAX}\\b`));
  assert.match(await accept("application/yaml"), new RegExp(`^ {2}count: ${MAX}$`, "m"));
  assert.match(
    await accept("application/json;as=Table;v=v1;g=meta.k8s.io"),
    new RegExp(`"cells":\\["r",${MAX}\\]`),
  );

  const watched = await admin.request(
    `${meters()}?watch=true&timeoutSeconds=1&fieldSelector=metadata.name%3Dr`,
  );
  assert.match(watched.text, new RegExp(`"count":${MAX}\\b`));
  assert.equal(
    ((await client.get(Meters, "r", { namespace: "default" }))["spec"] as any).count,
    MAX,
  );

  for (const kubectl of Harness.kubectls().slice(-1)) {
    for (const format of ["yaml", "json"]) {
      const { stdout } = await harness.kubectl(kubectl, ["get", "meter", "r", "-o", format]);
      assert.match(stdout, new RegExp(`count"?: ${MAX}\\b`));
    }
    assert.match(
      (await harness.kubectl(kubectl, ["get", "meters", "r"])).stdout,
      new RegExp(`r +${MAX}`),
    );
  }
});

test("items of lists belong to the manager that applied exactly their number", async () => {
  const item = (id: bigint, note: string) => ({ id: normalizeInt64(id), note });
  const apply = (manager: string, items: object[]) =>
    admin.request(meters(`/owned?fieldManager=${manager}`), {
      method: "PATCH",
      body: { ...meter("owned", 1n), spec: { count: 1, text: "1", items } },
      headers: { "content-type": "application/apply-patch+yaml" },
    });
  assert.equal((await apply("a", [item(MAX, "a")])).status, 201);
  const second = await apply("b", [item(MAX - 1n, "b")]);
  assert.equal(second.status, 200, second.text);
  assert.deepEqual(readJson<any>(second.text).spec.items, [item(MAX, "a"), item(MAX - 1n, "b")]);
  const conflict = await apply("c", [item(MAX, "c")]);
  assert.match(
    conflict.json.message,
    new RegExp(`conflict with "a".*\\.spec\\.items\\[id=${MAX}\\]\\.note`),
  );
});

test("fields of built-in kinds keep their numbers in JSON, protobuf and strategic merge patches", async () => {
  const path = "/apis/batch/v1/namespaces/default/cronjobs";
  const template = {
    spec: {
      restartPolicy: "Never",
      containers: [{ name: "c", image: "i" }],
      terminationGracePeriodSeconds: MAX,
    },
  };
  const job = (name: string): any => ({
    apiVersion: "batch/v1",
    kind: "CronJob",
    metadata: { name },
    spec: {
      schedule: "0 0 1 1 *",
      startingDeadlineSeconds: MAX,
      jobTemplate: { spec: { template } },
    },
  });

  const protobuf = "application/vnd.kubernetes.protobuf";
  const bodies: [string, string | Buffer][] = [
    ["application/json", JSON.stringify(job("j"))],
    [protobuf, Buffer.from(encodeProtobuf("batch/v1.CronJob", job("p")))],
  ];
  for (const [type, body] of bodies) {
    const created = await admin.request(path, {
      method: "POST",
      body,
      headers: { "content-type": type },
    });
    assert.equal(created.status, 201, created.text);
    const { spec } = readJson<any>(created.text);
    assert.deepEqual(
      [
        spec.startingDeadlineSeconds,
        spec.jobTemplate.spec.template.spec.terminationGracePeriodSeconds,
      ],
      [MAX, MAX],
    );
  }

  const body = `{"spec":{"startingDeadlineSeconds":${MAX - 1n}}}`;
  const patched = await sendJson(
    `${path}/j`,
    "PATCH",
    "application/strategic-merge-patch+json",
    body,
  );
  assert.equal(patched.spec.startingDeadlineSeconds, MAX - 1n);

  const tooLarge = await admin.request(`${path}/j`, {
    method: "PATCH",
    body: `{"spec":{"startingDeadlineSeconds":${MAX + 1n}}}`,
    headers: { "content-type": "application/merge-patch+json" },
  });
  assert.match(tooLarge.text, /cannot unmarshal number .* of type int64/);
});
