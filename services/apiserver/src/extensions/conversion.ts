/**
 * Converts custom resources by webhook, with ConversionReview v1 or v1beta1
 * (apiextensions-apiserver/pkg/apiserver/conversion/webhook_converter.go).
 */
import {
  type Convert,
  type CustomResourceDefinition,
  errorWithoutReason,
  FieldErrors,
  isObject,
  jsonEqual,
  type KubeObject,
} from "@flotilla/api";
import { validateAnnotations, validateLabels } from "@flotilla/api/meta/validate.ts";
import { isNonEmpty, type Random, uuid } from "@flotilla/base";
import type { WebhookClient, WebhookTarget } from "../network/webhook-client.ts";
import { aggregate } from "../request/errors.ts";

/** Upstream's timeout. A client that reads objects in another version waits for this call. */
const TIMEOUT_MS = 30_000;

export interface ConversionDeps {
  webhooks: Pick<WebhookClient, "post">;
  random: Random;
}

export function webhookConverter(
  { webhooks, random }: ConversionDeps,
  crd: CustomResourceDefinition,
): Convert {
  const { group, names, conversion } = crd.spec;
  const target = conversion?.webhook?.clientConfig as WebhookTarget | undefined;
  const reviewVersion =
    conversion?.webhook?.conversionReviewVersions?.find(
      (one) => one === "v1" || one === "v1beta1",
    ) ?? "v1";
  const apiVersion = `apiextensions.k8s.io/${reviewVersion}`;

  return async (objects, version) => {
    const desired = `${group}/${version}`;
    const toConvert = objects.filter((object) => object.apiVersion !== desired);
    if (!isNonEmpty(toConvert)) return objects;

    const error = (what: string) =>
      errorWithoutReason(
        `conversion webhook for ${toConvert[0].apiVersion}, Kind=${names.kind} ${what}`,
      );
    if (!target) throw error("failed: no webhook is configured");

    const uid = uuid(random);
    const request = { uid, desiredAPIVersion: desired, objects: toConvert };
    let converted: unknown[];
    try {
      converted = readConvertedObjects(
        await webhooks.post(target, { kind: "ConversionReview", apiVersion, request }, TIMEOUT_MS),
        apiVersion,
        uid,
      );
    } catch (failure) {
      throw error(`failed: ${(failure as Error).message.replace(/^failed to call webhook: /, "")}`);
    }
    if (converted.length !== toConvert.length) {
      throw error(`returned ${converted.length} objects, expected ${toConvert.length}`);
    }

    let next = 0;
    return objects.map((before) => {
      if (before.apiVersion === desired) return before;
      const after = converted[next] as KubeObject;
      const problem = findConversionProblem(before, after, desired, next++);
      if (problem) throw error(`returned invalid ${problem}`);

      // A webhook may change only labels and annotations in metadata.
      const { labels, annotations } = after.metadata;
      const { labels: _, annotations: __, ...metadata } = before.metadata;
      return {
        ...after,
        metadata: {
          ...metadata,
          ...(labels ? { labels } : {}),
          ...(annotations ? { annotations } : {}),
        },
      };
    });
  };
}

/**
 * Returns the converted objects of a webhook's response. In v1beta1, the response needn't repeat
 * the type and the UID of the request.
 * @throws Error if the response is invalid or reports a failure
 */
function readConvertedObjects(body: unknown, apiVersion: string, uid: string): unknown[] {
  const review = isObject(body) ? body : {};
  const isStrict = apiVersion.endsWith("/v1");
  const expected = `${apiVersion}, Kind=ConversionReview`;
  const actual = `${review["apiVersion"] ?? "/"}, Kind=${review["kind"] ?? ""}`;
  if (isStrict && actual !== expected) {
    throw new Error(`expected webhook response of ${expected}, got ${actual}`);
  }
  const { response } = review;
  if (!isObject(response)) throw new Error("no response provided");
  if (isStrict && response["uid"] !== uid) {
    throw new Error(`expected response.uid="${uid}", got ${JSON.stringify(response["uid"] ?? "")}`);
  }
  const { status = "", message = "" } = isObject(response["result"]) ? response["result"] : {};
  if (status !== "Success") {
    throw new Error(String(message) || `response.result.status was '${status}', not 'Success'`);
  }
  return Array.isArray(response["convertedObjects"]) ? response["convertedObjects"] : [];
}

const IDENTITY = { name: "name", namespace: "namespace", uid: "UID" } as const;

/** Describes what is invalid in a converted object, or returns undefined. */
function findConversionProblem(
  before: KubeObject,
  after: KubeObject,
  desired: string,
  index: number,
): string | undefined {
  const at = `object at index ${index}`;
  if (!isObject(after)) return `${at}: no object`;
  if (after.apiVersion !== desired) {
    return `${at}: invalid groupVersion (expected ${desired}, received ${after.apiVersion ?? ""})`;
  }
  if (after.kind !== before.kind) {
    return `${at}: invalid kind (expected ${before.kind}, received ${after.kind ?? ""})`;
  }

  for (const field of ["name", "namespace", "uid"] as const) {
    const was = before.metadata[field] ?? "";
    const is = after.metadata?.[field] ?? "";
    if (was !== is) return `object: must have the same ${IDENTITY[field]}: ${was} != ${is}`;
  }
  if (!isObject(after.metadata)) return "metadata: missing metadata in converted object";

  const errors = new FieldErrors();
  for (const field of ["labels", "annotations"] as const) {
    const stringMap = after.metadata[field] ?? {};
    if (jsonEqual(stringMap, before.metadata[field] ?? {})) continue;
    if (!isObject(stringMap) || Object.values(stringMap).some((text) => typeof text !== "string")) {
      return `metadata: metadata.${field} must be a map of strings in converted object`;
    }
    if (field === "labels") {
      validateLabels(stringMap, "metadata.labels", errors);
    } else {
      validateAnnotations(stringMap, "metadata.annotation", errors);
    }
  }
  return errors.empty
    ? undefined
    : `metadata: ${aggregate(errors.list.map(({ field, message }) => `${field}: ${message}`))}`;
}
