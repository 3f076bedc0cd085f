import { defineResource } from "../../define.ts";
import { Bindings } from "./types.ts";

/**
 * An older way to bind a pod to a node. Today's schedulers post to the subresource pods/binding.
 */
export const bindings = defineResource(Bindings);
