/**
 * Null, empty items and wrong types in any field of any kind must never lead to an internal server
 * error.
 */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import {
  ApiError,
  applyDefaults,
  applyPatch,
  applyServerSide,
  beforeCreate,
  beforeUpdate,
  builtinDefinitions,
  cloneJson,
  decodeBody,
  groupVersion,
  type KubeObject,
  type ResourceDefinition,
  toTable,
  trackManagedFields,
  type WriteContext,
} from "@flotilla/api";
import { getStruct, type StructType } from "@flotilla/api/schema/schema.ts";
import { seededRandom } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import { parseAllDocuments } from "yaml";
import { alwaysAllow } from "../authz/authorizer.ts";
import { createAdmission } from "./admission.ts";
import { enabledPlugins } from "./choose.ts";
import type { AdmissionDeps } from "./plugins/index.ts";
import { attributesFor, MemoryStore } from "./testing/fixture.ts";
import {
  EMPTY_VALUES,
  fieldPaths,
  type Path,
  WRONG_VALUES,
  withValueAt,
} from "./testing/malformed-values.ts";

const definitions = builtinDefinitions();
const random = seededRandom(1);
/** Seeded with objects that exercise the plugins for pods, PVCs and Services. */
const store = new MemoryStore()
  .seed("namespaces", { metadata: { name: "ns" }, status: { phase: "Active" } })
  .seed("serviceaccounts", { metadata: { namespace: "ns", name: "default" } })
  .seed("limitranges", {
    metadata: { namespace: "ns", name: "limits" },
    spec: {
      limits: [
        { type: "Container", default: { cpu: "1" }, max: { memory: "2Gi" } },
        { type: "Pod", max: { cpu: "20" } },
      ],
    },
  });
const deps = {
  store,
  random,
  clock: new FakeClock(),
  authorizer: alwaysAllow,
  definitions,
  tolerations: {},
};
const admission = createAdmission(
  enabledPlugins(
    deps as unknown as AdmissionDeps,
    [],
    ["MutatingAdmissionWebhook", "ValidatingAdmissionWebhook"],
  ),
);
const context: WriteContext = {
  nowMs: 0,
  newUid: () => "uid",
  randomSuffix: () => "abcde",
  namespace: "ns",
};

const POD_SPEC = { containers: [{ name: "c", image: "i" }] };
const TEMPLATE = { metadata: { labels: { a: "b" } }, spec: POD_SPEC };
const SAMPLES: { kind: string }[] = [
  { kind: "Pod", spec: POD_SPEC } as { kind: string },
  { kind: "Deployment", spec: { selector: { matchLabels: { a: "b" } }, template: TEMPLATE } } as {
    kind: string;
  },
  { kind: "Service", spec: { ports: [{ port: 80 }] } } as { kind: string },
  ...parseAllDocuments(
    readFileSync(new URL("../integration/kinds.yaml", import.meta.url), "utf8"),
  ).map((each) => each.toJS()),
];

const bytes = (value: unknown) => new TextEncoder().encode(JSON.stringify(value));

async function create(def: ResourceDefinition, object: KubeObject): Promise<KubeObject> {
  object.metadata ??= {};
  const attributes = attributesFor({ ...def, namespace: def.namespaced ? "ns" : "" });
  applyDefaults(def, object);
  trackManagedFields(def, object, undefined, { manager: "m", nowMs: 0 });
  await admission.mutate(attributes, object, undefined);
  beforeCreate(def, object, context);
  await admission.validate(attributes, object, undefined);
  toTable(def, [object], {
    nowMs: 0,
    version: "v1",
    includeObject: "Object",
    noHeaders: false,
    metadata: {},
  } as never);
  return object;
}

async function update(
  def: ResourceDefinition,
  object: KubeObject,
  live: KubeObject,
): Promise<KubeObject> {
  object.metadata ??= {};
  const attributes = attributesFor({
    ...def,
    operation: "UPDATE",
    namespace: def.namespaced ? "ns" : "",
  });
  applyDefaults(def, object);
  trackManagedFields(def, object, live, { manager: "m", nowMs: 0 });
  await admission.mutate(attributes, object, live);
  beforeUpdate(def, undefined, object, live, context);
  await admission.validate(attributes, object, live);
  return object;
}

type WriteMode = (
  def: ResourceDefinition,
  live: KubeObject,
  path: Path,
  value: unknown,
) => Promise<KubeObject>;

const fullObject = (def: ResourceDefinition, live: KubeObject, path: Path, value: unknown) =>
  withValueAt(
    { ...live, apiVersion: groupVersion(def.group, def.version), kind: def.kind },
    path,
    value,
  ) as KubeObject;
const apply = { manager: "other", force: true, nowMs: 0 };

const WRITE_MODES: Record<string, WriteMode> = {
  "create from JSON": (def, live, path, value) => {
    const { resourceVersion: _, ...metadata } = live.metadata;
    return create(
      def,
      decodeBody(def, bytes(fullObject(def, { ...live, metadata }, path, value))).object,
    );
  },
  "create from YAML": (def, live, path, value) =>
    create(
      def,
      decodeBody(def, bytes(fullObject(def, live, path, value)), {
        contentType: "application/yaml",
      }).object,
    ),
  update: (def, live, path, value) =>
    update(def, decodeBody(def, bytes(fullObject(def, live, path, value))).object, live),
  "merge patch": (def, live, path, value) =>
    update(
      def,
      applyPatch(def, live, { type: "merge", body: bytes(withValueAt({}, path, value)) }).object,
      live,
    ),
  "strategic merge patch": (def, live, path, value) =>
    update(
      def,
      applyPatch(def, live, { type: "strategic", body: bytes(withValueAt({}, path, value)) })
        .object,
      live,
    ),
  "JSON patch": (def, live, path, value) => {
    const [first, ...rest] = path;
    const operation = {
      op: "add",
      path: `/${first}`,
      value: withValueAt((live as Record<string, unknown>)[first!], rest, value),
    };
    return update(
      def,
      applyPatch(def, live, { type: "json", body: bytes([operation]) }).object,
      live,
    );
  },
  apply: (def, live, path, value) => {
    const { name, namespace } = live.metadata;
    const body = bytes(
      fullObject(def, { metadata: { name, namespace } } as KubeObject, path, value),
    );
    return update(def, applyServerSide(def, live, { ...apply, body }).object, live);
  },
  "create by apply": (def, live, path, value) => {
    const { name, namespace } = live.metadata;
    const body = bytes(
      fullObject(def, { metadata: { name, namespace } } as KubeObject, path, value),
    );
    return create(def, applyServerSide(def, undefined, { ...apply, body }).object);
  },
};

const names = Object.keys(WRITE_MODES);
let invocation = 0;
const seen = new Set<StructType>();
for (const def of [
  definitions.get("", "v1", "pods"),
  ...definitions.all().filter(({ resource }) => resource !== "pods"),
]) {
  test(`${def.group}/${def.version} ${def.kind}`, async () => {
    const sample = SAMPLES.find(({ kind }) => kind === def.kind) ?? {};
    const metadata = { name: "x", ...(def.namespaced ? { namespace: "ns" } : {}) };
    const live = decodeBody(
      def,
      bytes({ metadata, ...cloneJson(sample), apiVersion: undefined }),
    ).object;
    applyDefaults(def, live);
    const failures: string[] = [];
    const attempt = async (writeMode: string, path: Path, value: unknown) => {
      const problem = await (async () =>
        WRITE_MODES[writeMode]!(def, cloneJson(live), path, value))().then(
        () => "",
        describeServerError,
      );
      if (problem) {
        failures.push(`${writeMode}, ${path.join(".")}: ${JSON.stringify(value)}: ${problem}`);
      }
    };
    for (const path of fieldPaths(getStruct(def.schema), seen)) {
      for (const value of EMPTY_VALUES) await attempt("create from JSON", path, value);
      // The full product of paths, values and write methods would take minutes, so the value/method
      // pairs rotate across paths.
      for (const [index, value] of WRONG_VALUES.entries()) {
        await attempt(names[(index + invocation) % names.length]!, path, value);
      }
      invocation++;
    }
    assert.deepEqual(failures.slice(0, 10), []);
  });
}

/**
 * Returns "" for a client error, otherwise a description. As upstream, some patch errors have code
 * 500 without a reason. An unexpected error is not an ApiError.
 */
function describeServerError(error: Error): string {
  const refused =
    error instanceof ApiError && ((error.status.code ?? 500) < 500 || error.reason === undefined);
  return refused ? "" : (error.stack ?? error.message).split("\n").slice(0, 3).join(" ");
}
