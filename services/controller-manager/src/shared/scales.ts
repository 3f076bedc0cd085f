import { isNotFound, isOfType, type KubeObject, type ResourceType } from "@flotilla/api";
import type { ApiClient } from "@flotilla/client";
import type { Needs } from "../context.ts";
import { CustomTypes } from "./custom-types.ts";
import { ALL_TYPES, findResourceType } from "./resource-types.ts";

/** An autoscaling/v1 Scale, which contains the size of an object of any scalable kind. */
export interface Scale extends KubeObject {
  spec: { replicas?: number };
  status: { replicas: number; selector?: string };
}

/**
 * Reads and sets the size of objects through the scale subresource, for built-in kinds and custom
 * resources.
 */
export class Scales {
  private readonly client: ApiClient;
  private readonly custom: CustomTypes;

  constructor(context: Needs<"client" | "informers">) {
    this.client = context.client;
    this.custom = new CustomTypes(context);
  }

  /** Returns the informer that must be synced before `findResourceType` knows the custom kinds. */
  get informer(): CustomTypes["informer"] {
    return this.custom.informer;
  }

  /**
   * Finds the type of a kind. If the API version is not served, another version of its group is
   * used.
   */
  findType(apiVersion: string, kind: string): ResourceType<KubeObject> | undefined {
    const sibling = () => ALL_TYPES.find((type) => isOfType({ apiVersion, kind }, type));
    return findResourceType(apiVersion, kind) ?? sibling() ?? this.custom.find(apiVersion, kind);
  }

  get(type: ResourceType<unknown>, namespace: string, name: string): Promise<Scale> {
    return this.client.get(type as ResourceType<Scale>, name, { namespace, subresource: "scale" });
  }

  /**
   * Sets the size.
   * @throws ApiError Conflict if the object has changed since the scale was read
   */
  async set(type: ResourceType<unknown>, scale: Scale, replicas: number): Promise<void> {
    await this.client.update(
      type as ResourceType<Scale>,
      { ...scale, spec: { replicas } },
      { subresource: "scale" },
    );
  }

  /**
   * Returns whether the kind has no scale subresource. Reading a scale fails with NotFound both
   * then and if the object is missing, so this checks whether the object exists.
   */
  async hasNone(type: ResourceType<unknown>, namespace: string, name: string): Promise<boolean> {
    return this.client.get(type, name, { namespace }).then(
      () => true,
      (error) => {
        if (isNotFound(error)) return false;
        throw error;
      },
    );
  }
}
