import { apiError } from "@flotilla/api";
import { readJson } from "@flotilla/base";

export interface ContinueToken {
  /** All pages of a list show this revision. LATEST means that the remaining pages show the newest objects. */
  revision: number;
  /** The last key of the previous page, without the list's prefix. */
  after: string;
}

const VERSION = "meta.k8s.io/v1";
/**
 * Stands for the newest revision in a token. It is used if the store has deleted the revision of the first pages, so the
 * remaining pages may not be consistent with them.
 */
export const LATEST = -1;

export function encodeContinue({ revision, after }: ContinueToken): string {
  return Buffer.from(JSON.stringify({ v: VERSION, rv: revision, start: after })).toString("base64url");
}

/** @throws ApiError BadRequest if this server didn't create the token */
export function decodeContinue(text: string): ContinueToken {
  const { v, rv, start } = parse(text);
  if (v !== VERSION) throw invalid(`server does not recognize this encoded version ${v ?? ""}`);
  if (!Number.isSafeInteger(rv) || rv === 0 || (rv as number) < LATEST)
    throw invalid(`incorrect encoded start resourceVersion (version ${VERSION})`);
  if (typeof start !== "string" || start === "") throw invalid(`encoded start key empty (version ${VERSION})`);
  // A name may contain two dots, such as that of a role, so only whole steps of the path are refused.
  const steps = start.replace(/^\//, "").split("/");
  if (steps.some((step) => step === "" || step === "." || step === "..")) throw invalid(start);
  return { revision: rv as number, after: start };
}

function parse(text: string): Record<string, unknown> {
  try {
    const value: unknown = readJson(Buffer.from(text, "base64url").toString());
    if (typeof value === "object" && value !== null) return value as Record<string, unknown>;
  } catch {
    // Text that isn't JSON gets the same error as JSON of another shape.
  }
  throw invalid("incorrect encoding");
}

const invalid = (why: string) => apiError("BadRequest", `invalid continue token: continue key is not valid: ${why}`);
