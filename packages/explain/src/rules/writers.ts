import { humanDuration, type KubeObject } from "@flotilla/api";
import { listWriters } from "../managed-fields.ts";
import type { Rule } from "../rule.ts";
import { formatRef } from "../snapshot.ts";

/** More sibling fields than this are collapsed to "PARENT.*". */
const MAX_SIBLINGS = 3;

const getParentPath = (path: string): string => path.slice(0, Math.max(path.lastIndexOf("."), 0));

/** Replaces many fields of the same object by one path: `.status.containerStatuses[…].*`. */
function collapseSiblingFields(fields: readonly string[]): string[] {
  const groups = Map.groupBy(fields, getParentPath);
  return [...groups].flatMap(([parent, paths]) =>
    parent !== "" && paths.length > MAX_SIBLINGS ? [`${parent}.*`] : paths,
  );
}

/** Reports an object's last writer and its field managers. */
export const writers: Rule<KubeObject> = {
  reads: [],
  explain(object, snapshot) {
    const all = listWriters(object);
    const last = all[0];
    if (!last) return [];
    const age = humanDuration(snapshot.nowMs - last.atMs);
    const target = last.subresource
      ? { en: `its ${last.subresource}`, es: `en su ${last.subresource}` }
      : { en: "it", es: "en él" };
    return [
      {
        severity: "fact",
        text: {
          en: `"${last.name}" last updated ${target.en} ${age} ago.`,
          es: `"${last.name}" fue el último en escribir ${target.es}, hace ${age}.`,
        },
        evidence: all.map(({ name, fields, atMs }) => ({
          kind: "manager",
          of: formatRef(object),
          name,
          text: collapseSiblingFields(fields).join(" "),
          atMs,
        })),
      },
    ];
  },
};
