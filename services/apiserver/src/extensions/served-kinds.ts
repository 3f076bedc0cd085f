import {
  type CustomDeps,
  type CustomResourceDefinition,
  customDefinitions,
  jsonEqual,
  type ResourceDefinition,
  type Stored,
} from "@flotilla/api";
import { WebhookClient } from "../network/webhook-client.ts";
import type { ServerContext } from "../registry/context.ts";
import { forbidden } from "../request/errors.ts";
import { getCache } from "../storage/keys.ts";
import { webhookConverter } from "./conversion.ts";
import { Retirement } from "./retirement.ts";
import { compileRules } from "./rules.ts";
import { isEstablished, isTerminating } from "./status.ts";

interface Served {
  /** The CRD fields from which the definitions were built. */
  source: unknown;
  definitions: ResourceDefinition[];
  /**
   * The kind in the version in which its objects are stored, which may be a version that isn't
   * served.
   */
  stored: ResourceDefinition | undefined;
  retirement: Retirement;
}

/**
 * The kinds that CustomResourceDefinitions have added to this server's definitions.
 * 1. A kind is served exactly while its definition is stored and Established.
 * 2. The definitions change only if a definition's spec or accepted names have changed, or its
 *    deletion has begun.
 */
export class ServedKinds {
  private readonly ctx: ServerContext;
  private readonly webhooks: WebhookClient;
  private readonly served = new Map<string, Served>();

  constructor(ctx: ServerContext) {
    this.ctx = ctx;
    this.webhooks = new WebhookClient(ctx.resolveService, ctx.clock);
  }

  close(): void {
    this.webhooks.close();
  }

  /**
   * Returns the CRD's kind in its storage version, or undefined if the kind isn't served. This lets
   * instances be deleted after the conversion webhook has been removed.
   */
  of(name: string): ResourceDefinition | undefined {
    return this.served.get(name)?.stored;
  }

  serve(crd: Stored<CustomResourceDefinition>): void {
    if (!isEstablished(crd)) return;

    const name = crd.metadata.name;
    const source = [crd.spec, crd.status?.acceptedNames, isTerminating(crd)];
    const before = this.served.get(name);
    if (before && jsonEqual(before.source, source)) return;

    const { log, random } = this.ctx;
    try {
      const deps: CustomDeps = {
        rules: compileRules,
        converter: (of) => webhookConverter({ webhooks: this.webhooks, random }, of),
      };
      const built = customDefinitions(crd, deps);
      const versions = crd.spec.versions.map((version) => ({
        ...version,
        served: version.storage,
      }));
      const [stored] = customDefinitions({ ...crd, spec: { ...crd.spec, versions } }, deps);

      // Custom resources can't add kinds to a built-in version of a
      // group, since upstream's aggregator prefers the built-in version.
      const servable = built.filter(({ group, version }) => !this.isBuiltin(group, version));
      // While the instances of a deleted definition are being removed, no new ones may be created.
      const retirement = new Retirement();
      const definitions = (isTerminating(crd) ? servable.map(withoutCreate) : servable).map(
        (each) => retirement.of(each),
      );

      this.withdraw(crd);
      for (const definition of definitions) this.ctx.definitions.add(definition);
      this.served.set(name, { source, definitions, stored, retirement });
    } catch (error) {
      log.error("custom resource definition cannot be served", { name, error });
    }
  }

  withdraw({ metadata }: Stored<CustomResourceDefinition>): void {
    const served = this.served.get(metadata.name);
    for (const { group, version, resource } of served?.definitions ?? []) {
      this.ctx.definitions.remove(group, version, resource);
    }
    this.served.delete(metadata.name);
    served?.retirement.retire();
  }

  /**
   * Stops serving a definition that was deleted. Its last changes would otherwise stay in memory
   * forever.
   */
  remove(crd: Stored<CustomResourceDefinition>): void {
    const definition = this.of(crd.metadata.name);
    this.withdraw(crd);
    if (definition) getCache(this.ctx, definition).forgetHistory();
  }

  private isBuiltin(group: string, version: string): boolean {
    return this.ctx.definitions
      .all()
      .some((one) => !one.custom && one.group === group && one.version === version);
  }
}

/**
 * Updates remain allowed, so that finalizers can be removed. As in upstream, discovery doesn't
 * advertise them.
 */
const withoutCreate = (definition: ResourceDefinition): ResourceDefinition => ({
  ...definition,
  advertisedVerbs: definition.verbs.filter((verb) => !["create", "update", "patch"].includes(verb)),
  strategy: {
    ...definition.strategy,
    prepareForCreate({ metadata }) {
      throw forbidden(
        definition,
        metadata.name ?? "",
        "create not allowed while custom resource definition is terminating",
      );
    },
  },
});
