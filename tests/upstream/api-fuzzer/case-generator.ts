// Makes seeded cases from published objects: an object that is created, and requests that change,
// read and delete it.
import { type Random, seededRandom } from "@flotilla/base";
import type {
  Case,
  Change,
  CreatedObject,
} from "../../../services/apiserver/src/integration/differential/cases.ts";
import type { Resource } from "../../../services/apiserver/src/integration/differential/resources.ts";
import { damageField, pick } from "./damage.ts";
import { grown } from "./grow.ts";
import { nextChange, paginationRequests } from "./lifecycle.ts";
import { everyField } from "./sweep.ts";

/**
 * These change the server itself, so that one case would influence the next. They are only created
 * in dry runs.
 */
const SERVER_SETTINGS = new Set([
  ..."ServiceCIDR IPAddress APIService CustomResourceDefinition".split(" "),
  ..."ValidatingWebhookConfiguration MutatingWebhookConfiguration PriorityLevelConfiguration FlowSchema".split(
    " ",
  ),
  ..."ValidatingAdmissionPolicy ValidatingAdmissionPolicyBinding MutatingAdmissionPolicy MutatingAdmissionPolicyBinding".split(
    " ",
  ),
]);
/** These may not have a name, and dry runs are sent without one. */
const NAMELESS = new Set([
  "SubjectAccessReview",
  "LocalSubjectAccessReview",
  "SelfSubjectAccessReview",
]);
/** A binding needs a pod and a node that are there. */
const EXCLUDED = new Set(["Binding"]);
const CHANGES_PER_OBJECT = 6;
/**
 * How many objects are created with a mutated field, and how many with additional ones. The others
 * are valid.
 */
const DAMAGED_FRACTION = 0.25;
const GROWN_FRACTION = 0.35;
/** How many objects get copies, which are listed in pages. */
const PAGINATION_FRACTION = 0.04;
/**
 * How many objects are chosen by their kind, so that kinds with few objects also get their turn.
 */
const BY_KIND_FRACTION = 0.5;
/** How many objects are created in a namespace with a quota and limits. */
const LIMITED_FRACTION = 0.1;

/** An object with only these fields (apiVersion, kind, metadata) counts as empty. */
const EMPTY_FIELDS = 3;

/** If a case tries one field, its differences are reported apart from those of other fields. */
export type NamedCase = Case & { field?: string };

export class CaseGenerator {
  private readonly objects: readonly CreatedObject[];
  private readonly byKind: readonly (readonly CreatedObject[])[];
  private readonly random: Random;

  constructor(
    resources: ReadonlyMap<string, Resource>,
    objects: readonly CreatedObject[],
    seed: number,
  ) {
    const usable = ({ apiVersion, kind }: CreatedObject) =>
      resources.has(`${apiVersion}/${kind}`) && !EXCLUDED.has(kind);
    this.objects = objects.filter(usable).map(portable);
    if (this.objects.length === 0) {
      throw new Error("the files contain no objects that can be created");
    }
    this.byKind = [
      ...Map.groupBy(this.objects, ({ apiVersion, kind }) => `${apiVersion}/${kind}`).values(),
    ];
    this.random = seededRandom(seed);
  }

  get description(): string {
    return `${this.objects.length} objects of ${this.byKind.length} kinds`;
  }

  /** Makes cases as long as `shouldContinue` returns true. */
  *cases(shouldContinue: () => boolean): Generator<Case> {
    while (shouldContinue()) yield this.next();
  }

  /**
   * Makes a case for each value of each field: an object is created with it, and another one is
   * changed to it in a dry run.
   */
  *sweep(): Generator<NamedCase> {
    for (const { object, variants: all, field, isStatus } of everyField(this.objects)) {
      // A default PriorityClass would change the pods of other cases.
      const variants = all.filter((variant) => !variant["globalDefault"]);
      if (SERVER_SETTINGS.has(object.kind) || NAMELESS.has(object.kind)) {
        for (const create of variants) yield { field, create, changes: [], dryRun: true };
        continue;
      }
      if (!isStatus) for (const create of variants) yield { field, create, changes: [] };
      if (object.kind.endsWith("Review")) continue;
      const path = `${isStatus ? "/status" : ""}?dryRun=All`;
      const bodies = variants.map((variant) => ({
        ...variant,
        metadata: { ...variant.metadata, resourceVersion: "<version>" },
      }));
      yield {
        field,
        create: object,
        changes: bodies.map((body) => ({ method: "PUT", path, body, type: "application/json" })),
      };
    }
  }

  /**
   * An object is created as it is, or with mutated or additional fields. If it isn't mutated, it is
   * then changed several times.
   */
  next(): Case {
    const { random } = this;
    const object = pick(
      random,
      random.next() < BY_KIND_FRACTION ? pick(random, this.byKind) : this.objects,
    );
    const choice = random.next();
    const isEmpty = Object.keys(object).length === EMPTY_FIELDS;
    const isGrown =
      isEmpty || (choice >= DAMAGED_FRACTION && choice < DAMAGED_FRACTION + GROWN_FRACTION);
    const create = isGrown
      ? grown(object, random)
      : choice < DAMAGED_FRACTION
        ? damageField(object, random)
        : object;
    // A default PriorityClass would change the pods of other cases.
    delete create["globalDefault"];
    if (SERVER_SETTINGS.has(object.kind) || NAMELESS.has(object.kind)) {
      return { create, changes: [], dryRun: true };
    }
    return {
      create,
      changes: this.generateChanges(create, isGrown || create === object),
      ...(random.next() < LIMITED_FRACTION ? { limited: true } : {}),
    };
  }

  private generateChanges(created: CreatedObject, isValid: boolean): Change[] {
    if (!isValid || created.kind.endsWith("Review")) return [];
    if (this.random.next() < PAGINATION_FRACTION) return paginationRequests(created, this.random);
    const changes = Array.from({ length: CHANGES_PER_OBJECT }, () =>
      nextChange(created, this.random),
    );
    // A default PriorityClass would change the pods of other cases.
    return changes.filter(({ body }) => !JSON.stringify(body ?? "").includes('"globalDefault"'));
  }
}

const DEFAULT_CLASSES = [
  "storageclass.kubernetes.io/is-default-class",
  "ingressclass.kubernetes.io/is-default-class",
];

/**
 * Removes what would make an object depend on others or others on it, and what its cluster had
 * chosen for it.
 */
function portable(object: CreatedObject): CreatedObject {
  const copy = structuredClone(object);
  const { labels, annotations } = copy.metadata ?? {};
  for (const name of DEFAULT_CLASSES) {
    delete (annotations as Record<string, unknown> | undefined)?.[name];
  }
  delete copy["globalDefault"];

  const name = SERVER_SETTINGS.has(copy.kind) ? (copy.metadata?.["name"] ?? "x") : "x";
  copy.metadata = {
    ...(NAMELESS.has(copy.kind) ? {} : { name }),
    ...(labels ? { labels } : {}),
    ...(annotations ? { annotations } : {}),
  };

  // Otherwise the roles in one case would decide what users may do in others.
  if (copy.kind.endsWith("RoleBinding") && Array.isArray(copy["subjects"])) {
    for (const subject of copy["subjects"]) subject.name = "nobody";
  }

  const spec = copy["spec"] as
    | { clusterIP?: string; clusterIPs?: string[]; ports?: { nodePort?: number }[] }
    | undefined;
  if (copy.kind !== "Service" || typeof spec !== "object") return copy;
  if (spec.clusterIP !== "None") {
    delete spec.clusterIP;
    delete spec.clusterIPs;
  }
  for (const port of spec.ports ?? []) delete port.nodePort;
  return copy;
}
