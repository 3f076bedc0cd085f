import { fromBase64, toBase64 } from "@flotilla/base";
import { bodyText, goKind, parseJson } from "../../decode/json.ts";
import { ageColumn, column, defineResource, nameColumn } from "../../define.ts";
import type { FieldErrors } from "../../field-error.ts";
import { setMember } from "../../json-equal.ts";
import { configKeyErrors } from "../../names.ts";
import { recordNullBytes, sentNullBytes } from "../../schema/as-sent.ts";
import { DecodeError, isObject } from "../../schema/conform.ts";
import { immutable } from "../../validation/common.ts";
import { decodedLength, validateImmutable } from "./config-map.ts";
import { type Secret, Secrets } from "./types.ts";

const MAX_SIZE_BYTES = 1024 * 1024;

/** Keys under which the built-in types for registries have a JSON object. */
const REGISTRY_KEYS = new Map([
  ["kubernetes.io/dockercfg", ".dockercfg"],
  ["kubernetes.io/dockerconfigjson", ".dockerconfigjson"],
]);

export const secrets = defineResource(Secrets, {
  table: [
    nameColumn(),
    column("Type", (secret) => secret.type ?? ""),
    column("Data", (secret) => Object.keys(secret.data ?? {}).length),
    ageColumn(),
  ],
  defaults(secret) {
    secret.type ||= "Opaque";
    // Before the field managers are recorded, so that the sender owns the entries in data.
    mergeStringData(secret);
  },
  strategy: {
    prepareForUpdate(secret, old) {
      secret.type ||= old.type;
    },
    validate(secret, errors) {
      const data = secret.data ?? {};
      let size = 0;
      for (const [key, value] of Object.entries(data)) {
        errors.invalidEach(`data[${key}]`, key, configKeyErrors(key));
        size += decodedLength(value);
      }
      if (size > MAX_SIZE_BYTES) errors.tooLong("data", MAX_SIZE_BYTES);
      validateType(secret, data, errors);
    },
    checksUpdateFirst: true,
    validateUpdate(secret, old, errors) {
      immutable("type", secret.type, old.type, errors);
      validateImmutable(secret, old, errors, ["data"]);
    },
  },
  selectableFields: { type: (secret) => secret.type ?? "" },
});

/** Checks what a secret of each built-in type must have (upstream: ValidateSecret). */
function validateType(
  { type = "", metadata }: Secret,
  data: Record<string, string>,
  errors: FieldErrors,
): void {
  const registry = REGISTRY_KEYS.get(type);
  if (registry !== undefined) validateRegistries(data[registry], `data[${registry}]`, errors);
  if (type === "kubernetes.io/ssh-auth" && !data["ssh-privatekey"]) {
    errors.required("data[ssh-privatekey]");
  }
  if (type === "kubernetes.io/tls") {
    for (const key of ["tls.crt", "tls.key"]) {
      if (data[key] === undefined) errors.required(`data[${key}]`);
    }
  }
  if (
    type === "kubernetes.io/service-account-token" &&
    !metadata.annotations?.["kubernetes.io/service-account.name"]
  ) {
    errors.required("metadata.annotations[kubernetes.io/service-account.name]");
  }
  if (
    type === "kubernetes.io/basic-auth" &&
    data["username"] === undefined &&
    data["password"] === undefined
  ) {
    errors.required("data[username]");
    errors.required("data[password]");
  }
}

/** Validates registry credentials, which must be a JSON object. */
function validateRegistries(encoded: string | undefined, field: string, errors: FieldErrors): void {
  if (encoded === undefined) return errors.required(field);
  const reject = (why: string) => errors.invalid(field, "<secret contents redacted>", why);
  try {
    const value = parseJson(bodyText(fromBase64(encoded)));
    if (value !== null && !isObject(value)) {
      reject(
        `json: cannot unmarshal ${goKind(value)} into Go value of type map[string]interface {}`,
      );
    }
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    reject(error.message);
  }
}

/**
 * Moves stringData into data, as base64 of its UTF-8 bytes. Clients can write stringData but never
 * read it.
 */
function mergeStringData(secret: Secret): void {
  const { stringData } = secret;
  if (stringData === undefined) return;
  const nulls = [...(sentNullBytes(secret.data) ?? [])].filter(
    (key) => !Object.hasOwn(stringData, key),
  );
  secret.data = { ...secret.data };
  for (const key of nulls) recordNullBytes(secret.data, key);
  for (const [key, text] of Object.entries(stringData)) {
    setMember(secret.data, key, toBase64(new TextEncoder().encode(text)));
  }
  delete secret.stringData;
}
