// Chooses the requests in the lifecycle of an object: how it is created, changed by all kinds of
// patches and managers, read and scaled.
import { type Random, randomInt } from "@flotilla/base";
import type {
  Change,
  CreatedObject,
} from "../../../services/apiserver/src/integration/differential/cases.ts";
import { at, damageField, fieldPaths, type Path, pick } from "./damage.ts";
import { alterField, generateStatus, grown } from "./grow.ts";

const TABLE = "application/json;as=Table;v=v1;g=meta.k8s.io";
const patch = (kind: string, path: string, body: unknown): Change => ({
  method: "PATCH",
  path,
  body,
  type: `application/${kind}`,
});

const STATUSES = [
  {},
  { replicas: 2, observedGeneration: 1 },
  { phase: "Running" },
  {
    conditions: [
      {
        type: "Ready",
        status: "True",
        lastTransitionTime: "2026-01-01T00:00:00Z",
        reason: "R",
        message: "m",
      },
    ],
  },
];

/** Some kinds let a write to the status change these, too. */
const METADATA = [{ labels: { a: "b" } }, { labels: null }, { annotations: { a: "b" } }];

/** Builds `{a: {b: value}}` from the path a, b. */
const nested = (path: Path, value: unknown): unknown =>
  path.reduceRight<unknown>((inner, key) => ({ [key]: inner }), value);

function mergePatch(object: CreatedObject, random: Random): unknown {
  const inside = (path: Path) =>
    path.every((key) => typeof key === "string") && path[0] !== "metadata";
  const paths = fieldPaths(object).filter(inside);
  if (paths.length === 0 || randomInt(random, 10) === 0) {
    return { metadata: { labels: { a: "b" } } };
  }
  const path = pick(random, paths);
  return nested(path, at(object, path));
}

function jsonPatch(object: CreatedObject, source: CreatedObject, random: Random): unknown {
  const paths = fieldPaths(object).filter(
    ([first, second]) => first !== "metadata" || second === "labels",
  );
  const path = pick(random, paths);
  const pointer = path
    .map((key) => `/${String(key).replaceAll("~", "~0").replaceAll("/", "~1")}`)
    .join("");
  const value = at(source, path) ?? null;
  // Upstream's server never finds a text with these characters equal, because it compares its own
  // escaped form with the client's.
  const op = pick(random, [
    "remove",
    "replace",
    "add",
    /[<>&]/.test(JSON.stringify(value)) ? "add" : "test",
  ]);
  return [{ op, path: pointer, ...(op === "remove" ? {} : { value }) }];
}

function applied(object: CreatedObject, random: Random): Change {
  const { name, labels } = object.metadata as { name: string; labels?: unknown };
  const query = `?fieldManager=${pick(random, ["a", "b"])}${randomInt(random, 5) < 3 ? "&force=true" : ""}`;
  return patch("apply-patch+yaml", query, {
    ...object,
    metadata: { name, ...(labels ? { labels } : {}) },
  });
}

/** Requests that find the object in its collection, and only this one. */
const LIST_QUERIES = [
  "",
  "&limit=1",
  "&resourceVersionMatch=Exact",
  "&labelSelector=no%3Dwhere",
  "&labelSelector=!no,app%20notin%20(a,b)",
  "&labelSelector=a%20in%20(",
  "&fieldSelector=no%3Dwhere",
  "&watch=1&timeoutSeconds=1&resourceVersion=0",
  // This watch shows everything that has happened to the object.
  "&watch=1&timeoutSeconds=1&resourceVersion=<version>",
  "&watch=1&timeoutSeconds=1&resourceVersion=<version>&labelSelector=a%3Db",
];
const PARTIAL = "application/json;as=PartialObjectMetadataList;v=v1;g=meta.k8s.io";

function listRequest(random: Random): Change {
  const accept = pick(random, [undefined, undefined, TABLE, PARTIAL]);
  const path = `?fieldSelector=metadata.name%3D<name>${pick(random, LIST_QUERIES)}`;
  return {
    method: "GET",
    collection: true,
    path,
    ...(accept === undefined || path.includes("watch") ? {} : { accept }),
  };
}

const DELETIONS = [
  undefined,
  { propagationPolicy: "Orphan" },
  { propagationPolicy: "Foreground" },
  { preconditions: { uid: "x" } },
  { gracePeriodSeconds: 0 },
];

function deletion(random: Random): Change {
  const body = pick(random, DELETIONS);
  return {
    method: "DELETE",
    path: "",
    ...(body === undefined ? {} : { body, type: "application/json" }),
  };
}

/** Sometimes turns the request into a dry run or an impersonated request. */
function withVariation(change: Change, random: Random): Change {
  const choice = randomInt(random, 20);
  if (choice === 0) return { ...change, as: pick(random, ["jane", "system:node:n"]) };
  // A DELETE with a body ignores the query, also "dryRun". Our server obeys both, so that a dry run
  // never deletes anything.
  const isWrite = change.method !== "GET" && !(change.method === "DELETE" && change.body);
  return choice < 3 && isWrite
    ? { ...change, path: `${change.path}${change.path.includes("?") ? "&" : "?"}dryRun=All` }
    : change;
}

const withName = (object: CreatedObject, name: unknown): CreatedObject => ({
  ...object,
  metadata: { ...(typeof object.metadata === "object" ? object.metadata : {}), name },
});

const PAGE = "?labelSelector=group%3D<name>&limit=2";

/**
 * Returns requests that make copies of an object, list them page by page, and delete them together.
 */
export function paginationRequests(object: CreatedObject, random: Random): Change[] {
  const { labels } = object.metadata as { labels?: object };
  const body = {
    ...object,
    metadata: { ...object.metadata, labels: { ...labels, group: "<name>" } },
  };

  const accept = pick(random, [undefined, TABLE, PARTIAL]);
  const list = (path: string): Change => ({
    method: "GET",
    collection: true,
    path,
    ...(accept === undefined ? {} : { accept }),
  });

  return [
    ...["-a", "-b", "-c", "-d", "-e"].map(
      (copy): Change => ({ method: "POST", collection: true, path: "", copy, body }),
    ),
    list(PAGE),
    list(`${PAGE}&continue=<continue>`),
    list(
      pick(random, [
        `${PAGE}&continue=<continue>`,
        "?labelSelector=group%3D<name>",
        `${PAGE}&resourceVersion=0`,
      ]),
    ),
    {
      method: "DELETE",
      collection: true,
      path: `?labelSelector=group%3D<name>${pick(random, ["", "&dryRun=All", "&limit=1"])}`,
    },
    list("?labelSelector=group%3D<name>"),
  ];
}

const SCALED = ["Deployment", "ReplicaSet", "StatefulSet", "ReplicationController", "Voyage"];

/**
 * Returns the next request for an object that was created as `object`. Two thirds of the requests
 * contain damaged or new fields.
 */
export const nextChange = (object: CreatedObject, random: Random): Change =>
  withVariation(plainChange(object, random), random);

function plainChange(object: CreatedObject, random: Random): Change {
  const name = object.metadata!["name"];
  const source = withName(
    pick(random, [damageField, grown, alterField, () => object])(object, random),
    name,
  );

  const kinds = [
    "put",
    "merge",
    "strategic",
    "json",
    "apply",
    "apply",
    "table",
    "status",
    "find",
    ...(randomInt(random, 3) === 0 ? ["delete"] : []),
    ...(SCALED.includes(object.kind) ? ["scale"] : []),
  ];

  switch (pick(random, kinds)) {
    case "put":
      return { method: "PUT", path: "", body: source, type: "application/json" };
    case "merge":
      return patch("merge-patch+json", "", mergePatch(source, random));
    case "strategic":
      return patch("strategic-merge-patch+json", "", mergePatch(source, random));
    case "json":
      return patch("json-patch+json", "", jsonPatch(object, source, random));
    case "apply":
      return applied(source, random);
    case "status":
      return patch("merge-patch+json", "/status", {
        ...(randomInt(random, 5) === 0 ? { metadata: pick(random, METADATA) } : {}),
        status: pick(random, [
          ...STATUSES,
          generateStatus(object, random),
          generateStatus(object, random),
        ]),
      });
    case "scale":
      return patch("merge-patch+json", "/scale", {
        spec: { replicas: pick(random, [0, 3, -1, null]) },
      });
    case "find":
      return listRequest(random);
    case "delete":
      return deletion(random);
    default:
      return { method: "GET", path: "", accept: TABLE };
  }
}
