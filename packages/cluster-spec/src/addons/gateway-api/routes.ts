import {
  conditions,
  controllerName,
  duration,
  flag,
  group,
  headerName,
  hostname,
  integer,
  keyed,
  kind,
  list,
  name,
  namespace,
  object,
  oneOf,
  port,
  preciseHost,
  type Rule,
  rules,
  type Schema,
  sectionName,
  set,
  text,
  token,
  withDefault,
} from "./schema.ts";

const header = object({ "name!": headerName, "value!": text(4096, { minLength: 1 }) });
const headerChange = object({
  set: keyed("name", header, 16),
  add: keyed("name", header, 16),
  remove: set({ type: "string" }, 16),
});

const pathChange = rules(
  object({
    "type!": oneOf(["ReplaceFullPath", "ReplacePrefixMatch"]),
    replaceFullPath: text(1024),
    replacePrefixMatch: text(1024),
  }),
  [
    "has(self.replaceFullPath) == (self.type == 'ReplaceFullPath')",
    "replaceFullPath belongs to the type ReplaceFullPath",
  ],
  [
    "has(self.replacePrefixMatch) == (self.type == 'ReplacePrefixMatch')",
    "replacePrefixMatch belongs to the type ReplacePrefixMatch",
  ],
);

const backend = {
  group: withDefault(group, ""),
  kind: withDefault(kind, "Service"),
  "name!": name,
  namespace,
  port,
};
const NEEDS_PORT: Rule = [
  "self.group != '' || self.kind != 'Service' || has(self.port)",
  "a reference to a Service needs a port",
];

const mirror = rules(
  object({
    "backendRef!": rules(object(backend), NEEDS_PORT),
    percent: integer(0, 100),
    fraction: rules(
      object({ "numerator!": integer(0), denominator: withDefault(integer(1), 100) }),
      ["self.numerator <= self.denominator", "the numerator can't be greater than the denominator"],
    ),
  }),
  ["!(has(self.percent) && has(self.fraction))", "only one of percent and fraction is possible"],
);

const METHODS = ["GET", "HEAD", "POST", "PUT", "DELETE", "CONNECT", "OPTIONS", "TRACE", "PATCH"];

const cors = object({
  allowOrigins: set(text(253, { minLength: 1 }), 64),
  allowMethods: set(oneOf([...METHODS, "*"]), 9),
  allowHeaders: set(token, 64),
  exposeHeaders: set(token, 64),
  allowCredentials: flag,
  maxAge: withDefault(integer(1), 5),
});

/** The types of filters with the field that each of them uses. */
const COMMON: Record<string, readonly [field: string, schema: Schema]> = {
  RequestHeaderModifier: ["requestHeaderModifier", headerChange],
  ResponseHeaderModifier: ["responseHeaderModifier", headerChange],
  RequestMirror: ["requestMirror", mirror],
  ExtensionRef: ["extensionRef", object({ "group!": group, "kind!": kind, "name!": name })],
};
const HTTP_FILTERS: typeof COMMON = {
  ...COMMON,
  RequestRedirect: [
    "requestRedirect",
    object({
      scheme: oneOf(["http", "https"]),
      hostname: preciseHost,
      path: pathChange,
      port,
      statusCode: { type: "integer", enum: [301, 302, 303, 307, 308], default: 302 },
    }),
  ],
  URLRewrite: ["urlRewrite", object({ hostname: preciseHost, path: pathChange })],
  CORS: ["cors", cors],
};

function filters(types: typeof COMMON): Schema {
  const fields = Object.fromEntries(Object.values(types));
  const matching = Object.entries(types).map(
    ([type, [field]]): Rule => [
      `has(self.${field}) == (self.type == '${type}')`,
      `the field ${field} belongs to the type ${type}`,
    ],
  );
  return list(rules(object({ "type!": oneOf(Object.keys(types)), ...fields }), ...matching), 16);
}

const value = (maxLength: number) =>
  object({
    type: withDefault(oneOf(["Exact", "RegularExpression"]), "Exact"),
    "name!": headerName,
    "value!": text(maxLength, { minLength: 1 }),
  });

const httpMatch = object({
  path: withDefault(
    rules(
      object({
        type: withDefault(oneOf(["Exact", "PathPrefix", "RegularExpression"]), "PathPrefix"),
        value: withDefault(text(1024), "/"),
      }),
      [
        "self.type == 'RegularExpression' || self.value.startsWith('/')",
        "the path must begin with /",
      ],
      [
        "self.type == 'RegularExpression' || !self.value.contains('//')",
        "the path must not contain //",
      ],
      [
        "self.type == 'RegularExpression' || !self.value.matches('(/[.][.]?(/|$))|%2[fF]|#')",
        "the path must not contain /./, /../, %2f or #",
      ],
    ),
    { type: "PathPrefix", value: "/" },
  ),
  headers: keyed("name", value(4096), 16),
  queryParams: keyed("name", value(1024), 16),
  method: oneOf(METHODS),
});

const grpcMatch = object({
  method: rules(
    object({
      type: withDefault(oneOf(["Exact", "RegularExpression"]), "Exact"),
      service: text(1024),
      method: text(1024),
    }),
    ["has(self.service) || has(self.method)", "service or method is needed"],
  ),
  headers: keyed("name", value(4096), 16),
});

const parent = object({
  group: withDefault(group, "gateway.networking.k8s.io"),
  kind: withDefault(kind, "Gateway"),
  namespace,
  "name!": name,
  sectionName,
  port,
});

const status = object({
  "parents!": list(
    object({ "parentRef!": parent, "controllerName!": controllerName, "conditions!": conditions }),
    32,
  ),
});

function route(description: string, rule: Schema, more: Schema): Record<string, Schema> {
  const fields = {
    parentRefs: {
      ...list(parent, 32),
      description: "The Gateways through which the requests come.",
    },
    hostnames: {
      ...list(hostname, 16),
      description: "The hosts of the requests. Without any, all hosts of the Gateway.",
    },
    rules: list(rule, 16, more),
  };
  return { "spec!": object(fields, { description }), status };
}

const backends = (types: typeof COMMON) =>
  list(
    rules(
      object({
        ...backend,
        weight: withDefault(integer(0, 1_000_000), 1),
        filters: filters(types),
      }),
      NEEDS_PORT,
    ),
    16,
  );

const ALL_PATHS = [{ path: { type: "PathPrefix", value: "/" } }];

export const httpRoute = route(
  "Which HTTP requests go to which services.",
  rules(
    object({
      name: sectionName,
      matches: list(httpMatch, 64, { default: ALL_PATHS }),
      filters: filters(HTTP_FILTERS),
      backendRefs: backends(HTTP_FILTERS),
      timeouts: rules(object({ request: duration, backendRequest: duration }), [
        "!(has(self.request) && has(self.backendRequest) && duration(self.request) != duration('0s') && duration(self.backendRequest) > duration(self.request))",
        "backendRequest can't be longer than request",
      ]),
    }),
    [
      "!has(self.backendRefs) || self.backendRefs.size() == 0 || !has(self.filters) || !self.filters.exists(f, f.type == 'RequestRedirect')",
      "a rule with a RequestRedirect can't have backendRefs",
    ],
  ),
  { minItems: 1, default: [{ matches: ALL_PATHS }] },
);

export const grpcRoute = route(
  "Which gRPC calls go to which services.",
  object({
    name: sectionName,
    matches: list(grpcMatch, 64),
    filters: filters(COMMON),
    backendRefs: backends(COMMON),
  }),
  {},
);
