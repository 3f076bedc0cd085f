/**
 * Differential test cases: an object is created and changed, and the last response is compared with
 * upstream's.
 */
import { ALLOWED, CRASHES } from "./allowed.ts";
import { NO_RESPONSE } from "./client.ts";
import { type ApiResponse, differences } from "./compare.ts";
import { inLimits, type Resource } from "./resources.ts";
import type { Step } from "./sequences.ts";

export interface CreatedObject {
  apiVersion: string;
  kind: string;
  metadata?: Record<string, unknown>;
  [field: string]: unknown;
}

/**
 * A request for the object. `path` is appended to the object's URL. `<name>` in it and in the body
 * is a placeholder for the object's name; see `dialogue.ts` for the other placeholders.
 */
export interface Change {
  method: string;
  path: string;
  /** Names a copy of the object, which this request is about. The copy's name ends in this text. */
  copy?: string;
  /** Whether `path` follows the URL of the collection instead. */
  collection?: true;
  /** The user that the administrator impersonates. */
  as?: string;
  body?: unknown;
  type?: string;
  accept?: string;
}

/**
 * A sequence of requests that is sent to both servers. Only the response to the last request
 * matters. The others prepare it.
 */
export interface Case {
  create: CreatedObject;
  changes: readonly Change[];
  /** Whether the object is created in a namespace with a quota and limits. */
  limited?: true;
  /**
   * Whether the object is only created in a dry run, because it would change the server. It keeps
   * its name then.
   */
  dryRun?: true;
}

/** Returns only the fields of a Case. Files may contain additional ones. */
export const pickCaseFields = ({
  create,
  changes = [],
  limited,
  dryRun,
}: Partial<Case> & Pick<Case, "create">): Case => ({
  create,
  changes,
  ...(limited ? { limited } : {}),
  ...(dryRun ? { dryRun } : {}),
});

/** A case with upstream's recorded response, so that it can be replayed without kube-apiserver. */
export interface RecordedCase extends Case {
  upstream: ApiResponse;
}

/** The kinds of differences, from the worst to the most harmless. */
export const KINDS = [
  "only one accepts it",
  "stored or shown differently",
  "other fields are named",
  "other words",
] as const;
export type DifferenceKind = (typeof KINDS)[number];

export interface Verdict {
  /**
   * How the responses differ. Undefined if both responses match, except for allowed differences.
   */
  kind: DifferenceKind | undefined;
  /** The allowed differences that occurred. If there are none, the responses are identical. */
  allowed: readonly string[];
  /**
   * One line for each difference that isn't allowed, such as
   * `.body.spec.replicas: theirs=1 ours=2`.
   */
  differences: readonly string[];
  upstream: ApiResponse;
  flotilla: ApiResponse;
}

/**
 * Compares the responses of both servers. Both arguments may be recorded responses, normalized by
 * `normal` in compare.ts.
 * @param allowances the differences that are allowed
 */
export function classify(
  upstream: ApiResponse,
  flotilla: ApiResponse,
  allowances = ALLOWED,
): Verdict {
  if (upstream.body === NO_RESPONSE) {
    return { kind: undefined, allowed: [CRASHES], differences: [], upstream, flotilla };
  }
  const left: string[] = [];
  const allowed = new Set<string>();
  for (const line of differences(upstream, flotilla)) {
    const reason = allowances.find(({ difference }) => difference?.test(line));
    if (reason) {
      allowed.add(reason.name);
    } else {
      left.push(line);
    }
  }
  return {
    kind: classifyDifference(left, upstream, flotilla),
    allowed: [...allowed],
    differences: left,
    upstream,
    flotilla,
  };
}

function classifyDifference(
  found: readonly string[],
  upstream: ApiResponse,
  flotilla: ApiResponse,
): DifferenceKind | undefined {
  if (found.length === 0) return undefined;
  if (upstream.status !== flotilla.status) return "only one accepts it";
  if (upstream.status < 400) {
    return found.every((line) => line.startsWith(".warning"))
      ? "other words"
      : "stored or shown differently";
  }
  return fields(upstream) === fields(flotilla) ? "other words" : "other fields are named";
}

/** Names each field once, since upstream finds some errors twice. */
function fields({ body }: ApiResponse): string {
  const causes =
    (body as { details?: { causes?: { field?: string }[] } } | undefined)?.details?.causes ?? [];
  return [...new Set(causes.map(({ field }) => field))].sort().join();
}

const withName = (body: unknown, name: string): unknown =>
  JSON.parse(JSON.stringify(body).replaceAll("<name>", name));

/** Returns the URLs of the object with this name and of all its copies. */
export function getUrls({ changes, limited }: Case, resource: Resource, name: string): string[] {
  const { path } = limited ? inLimits(resource) : resource;
  return [...new Set(["", ...changes.map(({ copy = "" }) => copy)])].map(
    (copy) => `${path}/${name}${copy}`,
  );
}

/** Returns the requests of a case for an object with this name. */
export function buildSteps(
  { create, changes, limited, dryRun }: Case,
  resource: Resource,
  name: string,
): Step[] {
  if (dryRun) return [{ method: "POST", path: `${resource.path}?dryRun=All`, body: create }];
  const home = limited ? inLimits(resource) : resource;

  const named = (object: unknown, own: string) => {
    const { metadata, ...rest } = object as CreatedObject;
    const known =
      typeof metadata === "object" && metadata !== null && !Array.isArray(metadata) ? metadata : {};
    return { ...rest, metadata: { ...known, name: own } };
  };
  const isWhole = ({ method, type }: Change) =>
    method === "PUT" || method === "POST" || type?.includes("apply");

  const change = (mutation: Change): Step => {
    const { method, path, copy = "", collection, as, body, type, accept } = mutation;
    const own = `${name}${copy}`;
    return {
      method,
      path: `${home.path}${collection ? "" : `/${own}`}${path.replaceAll("<name>", name)}`,
      ...(as === undefined ? {} : { as }),
      ...(body === undefined
        ? {}
        : { body: withName(isWhole(mutation) ? named(body, own) : body, name) }),
      ...(type === undefined ? {} : { type }),
      ...(accept === undefined ? {} : { accept }),
    };
  };

  return [{ method: "POST", path: home.path, body: named(create, name) }, ...changes.map(change)];
}
