// Tells when an operator has finished creating the pods of a copy. No field says that for all kinds.
import { isPodTerminal, type KubeObject, type Pod } from "@flotilla/api";
import * as z from "zod";
import { findOwner } from "../model/application.ts";
import { describeObject } from "./relocate.ts";

/** An operator that has created no pod for this long is taken to be done. */
export const QUIET_MS = 10_000;

const STATUS = z.object({
  status: z.object({
    conditions: z.array(z.object({ type: z.string(), status: z.string() })),
  }),
});
const READINESS = /^(Ready|Available|AllReplicasReady)$/;

/**
 * Returns what shows that an operator is still at work, or undefined if nothing does.
 * @param resources the copy's custom resources, as the API has them
 * @param workloads the objects of its workloads
 */
export function findOperatorWork(
  resources: readonly KubeObject[],
  pods: readonly Pod[],
  workloads: readonly KubeObject[],
): string | undefined {
  const references = [...pods, ...workloads].flatMap(
    ({ metadata }) => metadata.ownerReferences ?? [],
  );
  // Other resources, such as the issuer of a public certificate, may never become ready here.
  const unready = resources
    .filter(({ metadata }) => references.some(({ uid }) => uid === metadata.uid))
    .find((resource) =>
      STATUS.safeParse(resource).data?.status.conditions.some(
        ({ type, status }) => READINESS.test(type) && status !== "True",
      ),
    );
  if (unready) return `the ${describeObject(unready)} isn't ready`;

  const job = pods.find((pod) => !findOwner(pod) && !isPodTerminal(pod));
  return job && `${job.metadata.name} is still running`;
}
