import {
  type CustomResourceDefinition,
  CustomResourceDefinitions,
  compareVersions,
  isConditionTrue,
  type Stored,
} from "@flotilla/api";
import type { Informer } from "@flotilla/client";
import type { ControllerContext } from "../context.ts";
import { DynamicTypes } from "./dynamic-types.ts";

/** Knows the kinds that CustomResourceDefinitions define, as these are created and deleted. */
export class CustomTypes extends DynamicTypes {
  /** Must be synced before the kinds are known. */
  readonly informer: Informer<CustomResourceDefinition>;

  constructor({ informers }: Pick<ControllerContext, "informers">) {
    super();
    this.informer = informers.informer(CustomResourceDefinitions);
    this.informer.subscribe({
      add: (crd) => this.changed(crd),
      update: (crd) => this.changed(crd),
      delete: (crd) => this.set(crd.metadata.name, undefined),
    });
  }

  private changed(crd: Stored<CustomResourceDefinition>): void {
    const established = isConditionTrue(crd.status?.conditions, "Established");
    const { group, names, scope, versions } = crd.spec;
    // As upstream, controllers use the preferred version, even if that takes a conversion webhook.
    const [version] = versions
      .filter(({ served }) => served)
      .sort((a, b) => compareVersions(a.name, b.name));
    if (!established || !version) return this.set(crd.metadata.name, undefined);
    const namespaced = scope === "Namespaced";
    this.set(crd.metadata.name, {
      group,
      version: version.name,
      resource: names.plural,
      kind: names.kind,
      namespaced,
    });
  }
}
