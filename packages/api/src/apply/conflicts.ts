/** Builds the error for conflicts between field managers. */
import { MAX_MESSAGES, MAX_MESSAGES_CHARS } from "../limits.ts";
import { type ApiError, apiError, type StatusCause } from "../status.ts";
import { eachPath, type FieldSet, pathText } from "./field-set.ts";
import type { ManagerEntry } from "./managers.ts";

/** The fields of another manager that an applied configuration would change. */
export interface FieldConflict {
  entry: ManagerEntry;
  fields: FieldSet;
}

export function conflictError(conflicts: readonly FieldConflict[]): ApiError {
  let count = 0;
  let chars = 0;

  const byManager = conflicts
    .map(({ entry, fields }) => {
      const paths: string[] = [];
      const managerName = describe(entry);
      eachPath(fields, (path) => {
        if (++count > MAX_MESSAGES || chars >= MAX_MESSAGES_CHARS) return;
        const text = pathText(path);
        chars += managerName.length + text.length;
        paths.push(text);
      });
      return { managerName, key: getSortKey(entry), paths };
    })
    .filter(({ paths }) => paths.length > 0)
    .sort((a, b) => (a.key < b.key ? -1 : 1));

  const causes: StatusCause[] = byManager.flatMap(({ managerName, paths }) =>
    paths.map((field) => ({
      reason: "FieldManagerConflict",
      message: `conflict with ${managerName}`,
      field,
    })),
  );

  const s = count > 1 ? "s" : "";
  const texts = byManager.map(
    ({ managerName, paths }) =>
      `conflict${s} with ${managerName}:${s ? `\n- ${paths.join("\n- ")}` : ` ${paths[0]}`}`,
  );
  return apiError("Conflict", `Apply failed with ${count} conflict${s}: ${texts.join("\n")}`, {
    causes,
  });
}

/** Returns the string by which upstream sorts managers. */
function getSortKey({ manager, operation, apiVersion, subresource }: ManagerEntry): string {
  return JSON.stringify({
    manager,
    operation,
    ...(operation === "Update" ? { apiVersion } : {}),
    subresource,
  });
}

function describe({ manager, operation, apiVersion, subresource }: ManagerEntry): string {
  const by = operation === "Update" ? ` using ${apiVersion}` : "";
  const withSubresource = subresource ? ` with subresource ${JSON.stringify(subresource)}` : "";
  return `${JSON.stringify(manager)}${withSubresource}${by}`;
}
