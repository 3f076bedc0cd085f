import {
  type ApiError,
  apiError,
  cloneJson,
  type Definitions,
  type KubeObject,
  type ResourceDefinition,
  withNulls,
} from "@flotilla/api";
import { type Clock, type Logger, type Random, type Tracer, uuid } from "@flotilla/base";
import type { Authorizer } from "../../authz/authorizer.ts";
import { type WebhookClient, WebhookError } from "../../network/webhook-client.ts";
import type { CacheReader } from "../../storage/cached.ts";
import { admissionRequest } from "../matching/request.ts";
import { forbiddenError } from "../plugin.ts";
import { annotateFailedOpen, annotateResponse, type Invocation } from "./annotations.ts";
import type { Hook, Selection, Subject } from "./hooks.ts";
import type { HookType, WebhookMetrics } from "./metrics.ts";
import {
  type AdmissionResponse,
  deniedBy,
  type ReviewVersion,
  readReview,
  reviewBody,
} from "./review.ts";

export interface WebhookDeps {
  store: CacheReader;
  definitions: Definitions;
  authorizer: Authorizer;
  clock: Clock;
  random: Random;
  log: Logger;
  tracer?: Tracer | undefined;
  webhooks: Pick<WebhookClient, "post">;
  webhookMetrics: WebhookMetrics;
}

const TIMEOUT_DEFAULT_SECONDS = 10;
const SPAN_NAMES: Record<HookType, string> = {
  admit: "Call mutating webhook",
  validating: "Call validating webhook",
};

export const internalError = (message: string): ApiError =>
  apiError("InternalError", `Internal error occurred: ${message}`, { causes: [{ message }] });

/**
 * Calls a webhook. Returns undefined if the call failed and the webhook's failurePolicy is Ignore.
 * @throws ApiError with the webhook's rejection, or InternalError if the call failed and the
 *   failurePolicy is Fail.
 */
export async function callWebhook(
  deps: WebhookDeps,
  invocation: Invocation,
  { versioned, verdict }: Selection,
  { attributes, object }: Subject,
): Promise<AdmissionResponse | undefined> {
  const { clock, webhookMetrics: metrics } = deps;
  const { type, hook } = invocation;
  const { name, webhook } = hook;
  const { operation } = attributes;
  const ignore = webhook.failurePolicy === "Ignore";

  if (verdict !== "match") {
    if (ignore && verdict.ignorable) return undefined;
    throw forbiddenError(attributes, object, verdict.error);
  }
  if (
    attributes.dryRun &&
    webhook.sideEffects !== "None" &&
    webhook.sideEffects !== "NoneOnDryRun"
  ) {
    throw apiError(
      "BadRequest",
      `admission webhook ${JSON.stringify(name)} does not support dry run`,
    );
  }

  const startedMs = clock.monotonic();
  let response: AdmissionResponse;
  try {
    const { view } = versioned;
    const request = admissionRequest(attributes, {
      view,
      object: asSent(view, versioned.object),
      old: asSent(view, versioned.old),
    });
    const post = () => postReview(deps, type, hook, request);
    response = await (deps.tracer?.child(
      SPAN_NAMES[type],
      { kind: "client", attributes: { webhook: name } },
      post,
    ) ?? post());
  } catch (error) {
    if (!(error instanceof Error)) throw error;

    const failure = `failed calling webhook ${JSON.stringify(name)}: ${error.message}`;
    metrics.observe(name, type, operation, !ignore, (clock.monotonic() - startedMs) / 1000);
    if (ignore) {
      metrics.failOpen(name, type);
      annotateFailedOpen(attributes, invocation);
      deps.log.warn("webhook failed open", { webhook: name, why: error.message });
      return undefined;
    }

    metrics.reject(name, type, operation, "calling_webhook_error", 500);
    throw internalError(failure);
  }

  metrics.observe(name, type, operation, !response.allowed, (clock.monotonic() - startedMs) / 1000);
  attributes.warnings.push(...response.warnings);
  annotateResponse(attributes, invocation, response.auditAnnotations);

  if (!response.allowed) {
    const rejection = deniedBy(name, response.status);
    metrics.reject(name, type, operation, "no_error", rejection.code);
    throw rejection;
  }
  return response;
}

/** Runs calls of webhooks, and excludes the time that they take from the request's latency SLI. */
export async function excludeFromSli<T>(
  { clock }: WebhookDeps,
  { attributes }: Subject,
  calls: () => Promise<T>,
): Promise<T> {
  const startedMs = clock.monotonic();
  try {
    return await calls();
  } finally {
    if (attributes.stats) attributes.stats.waitedMs += clock.monotonic() - startedMs;
  }
}

/**
 * Returns a copy of an object as webhooks receive it. Unset lists and timestamps are sent as null
 * wherever upstream does so.
 */
const asSent = (view: ResourceDefinition, object: KubeObject | undefined) =>
  object && withNulls(view, cloneJson(object), false);

async function postReview(
  deps: WebhookDeps,
  type: HookType,
  { webhook }: Hook,
  request: Record<string, unknown>,
): Promise<AdmissionResponse> {
  const version = webhook.admissionReviewVersions.find(
    (known): known is ReviewVersion => known === "v1" || known === "v1beta1",
  );
  if (!version) {
    throw new WebhookError(
      "response",
      "webhook does not accept known AdmissionReview versions (v1, v1beta1)",
    );
  }
  const uid = uuid(deps.random);
  const timeoutMs = (webhook.timeoutSeconds ?? TIMEOUT_DEFAULT_SECONDS) * 1000;
  const response = await deps.webhooks.post(
    webhook.clientConfig,
    reviewBody(version, uid, request),
    timeoutMs,
  );
  return readReview(version, uid, type === "admit", response);
}
