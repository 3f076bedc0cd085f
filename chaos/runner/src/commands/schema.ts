import { experimentJsonSchema } from "@flotilla/chaos-experiment";
import type { Context } from "@flotilla/cluster-client/context.ts";

/** Runs `flotilla chaos schema`, which prints the JSON Schema of experiment files. */
export function printSchema({ print }: Context): void {
  print(experimentJsonSchema());
}
