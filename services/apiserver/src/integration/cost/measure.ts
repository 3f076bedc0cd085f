/**
 * Measures what a request costs an API server: its real decoding, admission, validation and
 * rendering, with a store in memory.
 */
import {
  builtinDefinitions,
  type CustomResourceDefinition,
  customDefinitions,
} from "@flotilla/api";
import { type Logger, silentLogger } from "@flotilla/base";
import { Code, RpcError } from "@flotilla/rpc";
import { createAdmission } from "../../admission/admission.ts";
import { enabledPlugins } from "../../admission/choose.ts";
import type { AdmissionDeps } from "../../admission/plugins/index.ts";
import { withExpressionChecks } from "../../admission/policies/expression-check.ts";
import { compileRules } from "../../extensions/rules.ts";
import { withRuleChecks } from "../../extensions/schema-check.ts";
import { render, renderStatus } from "../../http/render.ts";
import { toStatus, warningHeaders } from "../../http/respond.ts";
import type { ServerContext } from "../../registry/context.ts";
import { dispatch } from "../../registry/dispatch.ts";
import { serverFixture } from "../../registry/testing/fixture.ts";
import type { ValidationThread } from "../../registry/validation/thread.ts";
import type { Call } from "../../request/call.ts";
import { negotiate } from "../../request/negotiate.ts";
import { parseRequestInfo } from "../../request/request-info.ts";
import { withDeviceChecks } from "../../validation/device-checks.ts";
import { type Input, MEDIA, type Request } from "./input.ts";

export interface Cost {
  sizeBytes: number;
  /** CPU time of the main thread, so that other load on the host matters little. */
  cpuMs: number;
  /** The longest stretch of that time in which no other request could run. */
  blockMs: number;
  code: number;
  /** The stack of an error that the server didn't expect. */
  bug?: string;
}

/** etcd's default limit. */
const MAX_STORED_BYTES = 1.5 * 1024 * 1024;
const MAX_STACK_LENGTH = 500;

/**
 * The custom resource Thing has a free-form `spec`, and a `checked` field with a schema and rules.
 */
export const THINGS = "/apis/example.com/v1/namespaces/ns/things";

const strings = { type: "array", items: { type: "string" } };
const THING_SCHEMA = {
  type: "object",
  properties: {
    spec: { type: "object", "x-kubernetes-preserve-unknown-fields": true },
    checked: {
      type: "object",
      properties: {
        set: {
          ...strings,
          "x-kubernetes-list-type": "set",
          "x-kubernetes-validations": [{ rule: "self == oldSelf" }],
        },
        lists: { type: "object", additionalProperties: strings },
        text: { type: "string", "x-kubernetes-validations": [{ rule: "self.trim() != ''" }] },
      },
    },
  },
};

function cpuTimeMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1000;
}

function createServerContext(validationThread: ValidationThread | undefined): ServerContext {
  const { ctx, store, clock } = serverFixture();
  store.seed("namespaces", { metadata: { name: "ns" }, status: { phase: "Active" } });
  store.seed("serviceaccounts", { metadata: { namespace: "ns", name: "default" } });

  const swap = store.swap.bind(store);
  store.swap = async (key, revision, value, ...rest) => {
    if (value.length > MAX_STORED_BYTES) {
      throw new RpcError(Code.INVALID_ARGUMENT, "etcdserver: request is too large");
    }
    return swap(key, revision, value, ...rest);
  };
  clock.monotonic = cpuTimeMs;

  const devices = { findNamespace: () => undefined, authorize: ctx.authorizer.authorize };
  const definitions = builtinDefinitions((each) =>
    withDeviceChecks(withExpressionChecks(withRuleChecks(each)), devices),
  );

  const names = { plural: "things", singular: "thing", kind: "Thing", listKind: "ThingList" };
  const versions = [
    { name: "v1", served: true, storage: true, schema: { openAPIV3Schema: THING_SCHEMA } },
  ];
  const crd = {
    metadata: { name: "things.example.com" },
    spec: { group: "example.com", scope: "Namespaced", names, versions },
  };
  const custom = customDefinitions(crd as CustomResourceDefinition, {
    rules: compileRules,
    converter: () => async (objects) => objects,
  });
  for (const definition of custom) definitions.add(definition);

  // The plugins that are left in need no network and no metrics.
  const admissionDeps = { ...ctx, definitions, tolerations: {} } as unknown as AdmissionDeps;
  const admission = createAdmission(
    enabledPlugins(admissionDeps, [], ["MutatingAdmissionWebhook", "ValidatingAdmissionWebhook"]),
  );
  return { ...ctx, definitions, admission, validationThread };
}

async function serve(
  ctx: ServerContext,
  request: Request,
  body: Uint8Array,
): Promise<Pick<Cost, "code" | "bug">> {
  const { pathname, searchParams } = new URL(request.uri, "http://server");
  const call = {
    info: parseRequestInfo(request.method, pathname, searchParams),
    query: searchParams,
    contentType: request.contentType ?? MEDIA.json,
    userAgent: "fuzzer",
    user: { name: "jane", groups: [] },
    warnings: [] as string[],
    annotations: {},
    body: async () => body,
  };

  try {
    // The registry reads no other fields of a call.
    const reply = await dispatch(ctx, new Map(), call as unknown as Call);
    const options = {
      format: negotiate(request.accept, { protobuf: false }),
      includeObject: null,
      nowMs: 0,
    };
    if (reply.type === "object" || reply.type === "list") await render(reply, options);
    return { code: 200 };
  } catch (error) {
    let isBug = error instanceof RangeError;
    // `toStatus` logs the errors that it doesn't expect.
    const log: Logger = { ...silentLogger, error: () => void (isBug = true) };
    const status = toStatus(error, log);
    // The rendered status and the warnings below are discarded: only their cost matters.
    renderStatus(status, undefined);
    if (!isBug) return { code: status.code };
    return { code: status.code, bug: (error as Error).stack!.slice(0, MAX_STACK_LENGTH) };
  } finally {
    warningHeaders(call.warnings);
  }
}

const getBodyBytes = ({ body = "" }: Request): Uint8Array =>
  typeof body === "string" ? Buffer.from(body) : body;

interface MeasureOptions {
  /** Called when only the measured request is left. */
  onReady?(): void;
  /**
   * The thread for expensive validations. With it, `blockMs` is the same as on a real server, but
   * `cpuMs` is meaningless.
   */
  validationThread?: ValidationThread;
}

/** Serves the requests of an input on a new server, and returns the cost of the last one. */
export async function measure(
  { build }: Input,
  sizeBytes: number,
  { onReady, validationThread }: MeasureOptions = {},
): Promise<Cost> {
  const ctx = createServerContext(validationThread);
  const requests = build(sizeBytes);
  const request = requests.pop()!;
  for (const earlier of requests.splice(0)) await serve(ctx, earlier, getBodyBytes(earlier));
  const body = getBodyBytes(request);
  onReady?.();

  const startMs = cpuTimeMs();
  let tickMs = startMs;
  let blockMs = 0;
  let next: NodeJS.Immediate | undefined;

  // Runs in every turn of the event loop. The longest gap between two turns is `blockMs`.
  const onTick = () => {
    const nowMs = cpuTimeMs();
    blockMs = Math.max(blockMs, nowMs - tickMs);
    tickMs = nowMs;
    next = setImmediate(onTick);
  };

  onTick();
  const outcome = await serve(ctx, request, body);
  clearImmediate(next);
  // One more tick accounts for the time since the last turn.
  onTick();
  clearImmediate(next);

  return {
    sizeBytes: body.length + request.uri.length,
    cpuMs: Math.round(tickMs - startMs),
    blockMs: Math.round(blockMs),
    ...outcome,
  };
}
