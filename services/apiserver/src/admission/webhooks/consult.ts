import { type ApiError, apiError, cloneJson, type Definitions, type KubeObject, type ResourceDefinition, withNulls } from "@flotilla/api";
import { type Clock, type Logger, type Random, uuid } from "@flotilla/base";
import type { Authorizer } from "../../authz/authorizer.ts";
import { type WebhookClient, WebhookError } from "../../network/webhook-client.ts";
import type { CacheReader } from "../../storage/cached.ts";
import { admissionRequest } from "../matching/request.ts";
import { refusalOf } from "../plugin.ts";
import { noteAnswer, noteFailedOpen, type Turn } from "./annotations.ts";
import type { Hook, Selection, Subject } from "./hooks.ts";
import type { HookType, WebhookMetrics } from "./metrics.ts";
import { deniedBy, type ReviewAnswer, type ReviewVersion, readReview, reviewBody } from "./review.ts";

export interface WebhookPorts {
  store: CacheReader;
  definitions: Definitions;
  authorizer: Authorizer;
  clock: Clock;
  random: Random;
  log: Logger;
  webhooks: Pick<WebhookClient, "post">;
  webhookMetrics: WebhookMetrics;
}

const TIMEOUT_DEFAULT_SECONDS = 10;

export const internalError = (message: string): ApiError =>
  apiError("InternalError", `Internal error occurred: ${message}`, { causes: [{ message }] });

/**
 * Calls a webhook. Returns undefined if the call failed and the webhook's failurePolicy is Ignore.
 * @throws ApiError with the webhook's refusal, or InternalError if the call failed and the failurePolicy is Fail.
 */
export async function consult(
  ports: WebhookPorts,
  turn: Turn,
  { shown, verdict }: Selection,
  { attributes, object }: Subject,
): Promise<ReviewAnswer | undefined> {
  const { clock, webhookMetrics: metrics } = ports;
  const { type, hook } = turn;
  const { name, webhook } = hook;
  const { operation } = attributes;
  const ignore = webhook.failurePolicy === "Ignore";
  if (verdict !== "match") {
    if (ignore) return undefined;
    throw refusalOf(attributes, object, verdict.error);
  }
  if (attributes.dryRun && webhook.sideEffects !== "None" && webhook.sideEffects !== "NoneOnDryRun") {
    throw apiError("BadRequest", `admission webhook ${JSON.stringify(name)} does not support dry run`);
  }
  const started_ms = clock.monotonic();
  let answer: ReviewAnswer;
  try {
    const { view } = shown;
    const request = admissionRequest(attributes, { view, object: asSent(view, shown.object), old: asSent(view, shown.old) });
    answer = await ask(ports, type, hook, request);
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    const failure = `failed calling webhook ${JSON.stringify(name)}: ${error.message}`;
    metrics.observe(name, type, operation, !ignore, (clock.monotonic() - started_ms) / 1000);
    if (ignore) {
      metrics.failOpen(name, type);
      noteFailedOpen(attributes, turn);
      ports.log.warn("webhook failed open", { webhook: name, why: error.message });
      return undefined;
    }
    metrics.reject(name, type, operation, "calling_webhook_error", 500);
    throw internalError(failure);
  }
  metrics.observe(name, type, operation, !answer.allowed, (clock.monotonic() - started_ms) / 1000);
  attributes.warnings.push(...answer.warnings);
  noteAnswer(attributes, turn, answer.auditAnnotations);
  if (!answer.allowed) {
    const refusal = deniedBy(name, answer.status);
    metrics.reject(name, type, operation, "no_error", refusal.code);
    throw refusal;
  }
  return answer;
}

/** Webhooks get the lists and times that nobody has set as null, where upstream sends them so. */
const asSent = (view: ResourceDefinition, object: KubeObject | undefined) => object && withNulls(view, cloneJson(object), false);

async function ask(ports: WebhookPorts, type: HookType, { webhook }: Hook, request: Record<string, unknown>): Promise<ReviewAnswer> {
  const version = webhook.admissionReviewVersions.find((known): known is ReviewVersion => known === "v1" || known === "v1beta1");
  if (!version) throw new WebhookError("answer", "webhook does not accept known AdmissionReview versions (v1, v1beta1)");
  const uid = uuid(ports.random);
  const timeout_ms = (webhook.timeoutSeconds ?? TIMEOUT_DEFAULT_SECONDS) * 1000;
  const answer = await ports.webhooks.post(webhook.clientConfig, reviewBody(version, uid, request), timeout_ms);
  return readReview(version, uid, type === "admit", answer);
}
