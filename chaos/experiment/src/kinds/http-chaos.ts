import type { FieldErrors } from "@flotilla/api";
import type { Rule } from "@flotilla/api/custom/structural.ts";
import type { HttpChange, HttpFault, NameValue } from "@flotilla/rpc/control";
import { podNetworkTargets } from "./components.ts";
import { durationToMs } from "./duration.ts";
import { type FaultKind, NOTHING_HIT } from "./fault-kind.ts";
import { forbids } from "./rules.ts";
import { choice, duration, list, object, text, textMap, withDescription } from "./schema.ts";
import { CHOICE_RULES, POD_TARGETS, type PodTargets } from "./selector.ts";

export interface HttpChaos extends PodTargets {
  target: "Request" | "Response";
  port: number;
  path?: string;
  method?: string;
  code?: number;
  request_headers?: Record<string, string>;
  response_headers?: Record<string, string>;
  abort?: boolean;
  delay?: string;
  replace?: {
    path?: string;
    method?: string;
    code?: number;
    body?: string;
    queries?: Record<string, string>;
    headers?: Record<string, string>;
  };
  patch?: {
    body?: { type: "JSON"; value: string };
    queries?: [string, string][];
    headers?: [string, string][];
  };
  tls?: {
    secretName: string;
    secretNamespace: string;
    certName: string;
    keyName: string;
    caName?: string;
  };
}

const code = { type: "integer", minimum: 100, maximum: 599 };
const pairs = list({ type: "array", items: { type: "string" }, minItems: 2, maxItems: 2 });

/** Forbids a field of `replace` or `patch` that doesn't apply to the target message type. */
const inner = (change: "replace" | "patch", field: string, target: HttpChaos["target"]): Rule => ({
  rule: `self.target != '${target}' || !has(self.${change}) || !has(self.${change}.${field})`,
  message: `the target is ${target}`,
  fieldPath: `.${change}.${field}`,
  reason: "FieldValueForbidden",
});

/** Aborts, delays or modifies HTTP requests to a pod's port, or their responses. */
export const httpChaos: FaultKind<HttpChaos> = {
  name: "HTTPChaos",
  field: "httpChaos",
  schema: withDescription(
    "Aborts, delays or modifies the HTTP requests to a port of a pod, or its responses.",
    object(
      {
        ...POD_TARGETS,
        target: withDescription(
          "Whether the fault applies to requests or to responses.",
          choice("Request", "Response"),
        ),
        port: withDescription("The pod's port.", { type: "integer", minimum: 1, maximum: 65535 }),
        path: withDescription("Matches only requests with this path, which may contain `*`.", text),
        method: withDescription("Matches only requests with this method.", text),
        code: withDescription("Matches only responses with this status code.", code),
        request_headers: withDescription("Matches only requests with these headers.", textMap),
        response_headers: withDescription("Matches only responses with these headers.", textMap),
        abort: withDescription("Aborts the connection.", { type: "boolean" }),
        delay: withDescription("Delays the request or response.", duration),
        replace: withDescription(
          "Replaces parts of the request or response.",
          object({
            path: withDescription("The new path of a request.", text),
            method: withDescription("The new method of a request.", text),
            code: withDescription("The new status code of a response.", code),
            body: withDescription("The new body.", { type: "string" }),
            queries: withDescription("Query parameters to set in a request.", textMap),
            headers: withDescription("Headers to set.", textMap),
          }),
        ),
        patch: withDescription(
          "Adds to the request or response.",
          object({
            body: withDescription(
              "A patch for the body.",
              object(
                {
                  type: withDescription("The format of the patch.", choice("JSON")),
                  value: withDescription("The patch, as JSON text.", text),
                },
                ["type", "value"],
              ),
            ),
            queries: withDescription(
              "Query parameters to append to a request, as pairs of name and value.",
              pairs,
            ),
            headers: withDescription("Headers to append, as pairs of name and value.", pairs),
          }),
        ),
        tls: withDescription(
          "A certificate and key for decrypting connections. Without it, TLS traffic passes unchanged.",
          object(
            {
              secretName: withDescription("The name of the Secret that contains them.", text),
              secretNamespace: withDescription("The namespace of the Secret.", text),
              certName: withDescription("The Secret's key for the certificate.", text),
              keyName: withDescription("The Secret's key for the private key.", text),
              caName: withDescription(
                "The Secret's key for the CA that verifies the pod's certificate. Defaults to the public CAs.",
                text,
              ),
            },
            ["secretName", "secretNamespace", "certName", "keyName"],
          ),
        ),
      },
      ["target", "port", "mode", "selector"],
      [
        ...CHOICE_RULES,
        {
          rule: "(has(self.abort) && self.abort) || has(self.delay) || has(self.replace) || has(self.patch)",
          message: "abort, delay, replace or patch must be set",
          reason: "FieldValueRequired",
        },
        // For example, requests have no status code, so a fault of requests that names one would
        // never match.
        ...["code", "response_headers"].map((field) =>
          forbids(field, "self.target == 'Request'", "only applies to responses"),
        ),
        ...[
          inner("replace", "code", "Request"),
          inner("replace", "path", "Response"),
          inner("replace", "method", "Response"),
        ],
        ...[inner("replace", "queries", "Response"), inner("patch", "queries", "Response")],
      ],
    ),
  ),
  validate({ patch }, path, errors) {
    if (patch?.body) checkJson(patch.body.value, `${path}.patch.body.value`, errors);
  },
  isInstant: () => false,
  injections: (spec, context) =>
    podNetworkTargets(
      spec,
      context,
      "HTTP faults cannot target control plane components, because their clients use HTTP/2 and their own certificates",
    ).map(({ id, podRef }) => ({
      id,
      what: `HTTP ${spec.target === "Request" ? "requests to" : "responses of"} ${id}`,
      hits: NOTHING_HIT,
      kind: "sustained",
      fault: { kind: { $case: "http", value: { ...toHttpFault(spec), pod: podRef } } },
    })),
};

function checkJson(value: string, path: string, errors: FieldErrors): void {
  try {
    JSON.parse(value);
  } catch (error) {
    errors.invalid(path, value, `is not valid JSON: ${(error as Error).message}`);
  }
}

const NO_CHANGE: HttpChange = {
  path: "",
  method: "",
  code: 0,
  body: "",
  hasBody: false,
  queries: [],
  headers: [],
};
const entries = (map: Record<string, string> = {}): NameValue[] =>
  Object.entries(map).map(([name, value]) => ({ name, value }));
const named = (list: readonly [string, string][] = []): NameValue[] =>
  list.map(([name, value]) => ({ name, value }));

function toHttpFault(spec: HttpChaos): Omit<HttpFault, "pod"> {
  const { replace, patch, tls } = spec;

  return {
    port: spec.port,
    responses: spec.target === "Response",
    path: spec.path ?? "",
    method: spec.method ?? "",
    code: spec.code ?? 0,
    requestHeaders: spec.request_headers ?? {},
    responseHeaders: spec.response_headers ?? {},
    abort: spec.abort ?? false,
    delayMs: spec.delay ? Math.round(durationToMs(spec.delay)) : 0,
    replace: replace && {
      path: replace.path ?? "",
      method: replace.method ?? "",
      code: replace.code ?? 0,
      body: replace.body ?? "",
      hasBody: replace.body !== undefined,
      queries: entries(replace.queries),
      headers: entries(replace.headers),
    },
    patch: patch && {
      ...NO_CHANGE,
      body: patch.body?.value ?? "",
      hasBody: patch.body !== undefined,
      queries: named(patch.queries),
      headers: named(patch.headers),
    },
    tls: tls && {
      namespace: tls.secretNamespace,
      name: tls.secretName,
      certName: tls.certName,
      keyName: tls.keyName,
      caName: tls.caName ?? "",
    },
  };
}
