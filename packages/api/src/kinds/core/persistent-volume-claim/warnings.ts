import { fractionalByteWarnings } from "../../../validation/fractional-bytes.ts";
import type { PersistentVolumeClaim } from "../types.ts";
import { OLD_CLASS } from "./validation.ts";

const CLASS_ANNOTATION = 'deprecated since v1.8; use "storageClassName" attribute instead';

export function claimWarnings({ metadata, spec }: PersistentVolumeClaim): string[] {
  const hasOldClass = metadata.annotations?.[OLD_CLASS] !== undefined;
  return [
    ...(hasOldClass ? [`metadata.annotations[${OLD_CLASS}]: ${CLASS_ANNOTATION}`] : []),
    ...claimSpecWarnings(spec, "spec"),
  ];
}

/**
 * Returns warnings about storage requests and limits that aren't an integer number of bytes.
 * @param field path of the spec, which may be in a pod's volume
 */
export const claimSpecWarnings = (
  spec: PersistentVolumeClaim["spec"] | undefined,
  field: string,
): string[] =>
  (["requests", "limits"] as const).flatMap((kind) =>
    fractionalByteWarnings(spec?.resources?.[kind], ["storage"], `${field}.resources.${kind}`),
  );
