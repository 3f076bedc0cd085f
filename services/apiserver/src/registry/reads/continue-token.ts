import { apiError, goKind, parseJson } from "@flotilla/api";

export interface ContinueToken {
  /**
   * All pages of a list are read at this revision. LATEST means that the remaining pages are read
   * at the latest revision.
   */
  revision: number;
  /** The last key of the previous page, without the list's prefix. */
  after: string;
}

const VERSION = "meta.k8s.io/v1";
/**
 * Stands for the latest revision in a token. It is used if the revision of the first pages was
 * compacted, so the remaining pages may be inconsistent with them.
 */
export const LATEST = -1;

export function encodeContinue({ revision, after }: ContinueToken): string {
  return Buffer.from(JSON.stringify({ v: VERSION, rv: revision, start: after })).toString(
    "base64url",
  );
}

/**
 * Decodes a continue token.
 * @throws ApiError BadRequest if this server didn't create the token
 */
export function decodeContinue(text: string): ContinueToken {
  const { v, rv, start } = parse(text);
  if (v !== VERSION) throw invalid(`server does not recognize this encoded version ${v ?? ""}`);
  if (!Number.isSafeInteger(rv) || rv === 0 || (rv as number) < LATEST) {
    throw invalid(`incorrect encoded start resourceVersion (version ${VERSION})`);
  }
  if (typeof start !== "string" || start === "") {
    throw invalid(`encoded start key empty (version ${VERSION})`);
  }
  // A name, such as a role's, may contain two dots, so only entire path segments are rejected.
  const segments = start.replace(/^\//, "").split("/");
  if (segments.some((segment) => segment === "" || segment === "." || segment === "..")) {
    throw invalid(start);
  }
  return { revision: rv as number, after: start };
}

/** The members of a token, each with its type in JSON and in Go. */
const MEMBERS = [
  ["v", "string", "string"],
  ["rv", "number", "int64"],
  ["start", "string", "string"],
] as const;

function parse(text: string): Record<string, unknown> {
  const token = decodeJson(text) ?? {};
  if (goKind(token) !== "object") {
    throw invalid(
      `json: cannot unmarshal ${goKind(token)} into Go value of type storage.continueToken`,
    );
  }
  const members = token as Record<string, unknown>;
  for (const [name, requested, goType] of MEMBERS) {
    const found = goKind(members[name] ?? undefined);
    if (found !== requested && found !== "undefined") {
      throw invalid(
        `json: cannot unmarshal ${found} into Go struct field continueToken.${name} of type ${goType}`,
      );
    }
  }
  return members;
}

function decodeJson(text: string): unknown {
  const wrong = text.search(/[^\w-]/);
  // A single character at the end is too short for a byte.
  if (wrong >= 0 || text.length % 4 === 1) {
    throw invalid(`illegal base64 data at input byte ${wrong >= 0 ? wrong : text.length - 1}`);
  }
  try {
    return parseJson(Buffer.from(text, "base64url").toString());
  } catch (error) {
    throw invalid((error as Error).message);
  }
}

const invalid = (why: string) =>
  apiError("BadRequest", `invalid continue token: continue key is not valid: ${why}`);
