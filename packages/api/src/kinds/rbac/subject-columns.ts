import { type TableColumn, wideColumn } from "../../define.ts";
import type { KubeObject } from "../../types.ts";
import type { RoleBinding } from "./types.ts";

type Binding = KubeObject & Pick<RoleBinding, "subjects">;

/**
 * Returns the columns with the users, groups and service accounts of a binding, which appear with
 * -o wide.
 */
export const subjectColumns = <T extends Binding>(): TableColumn<T>[] => [
  wideColumn("Users", (binding: T) => names(binding, "User")),
  wideColumn("Groups", (binding: T) => names(binding, "Group")),
  wideColumn("ServiceAccounts", (binding: T) => names(binding, "ServiceAccount")),
];

function names(binding: Binding, kind: string): string {
  const subjects = (binding.subjects ?? []).filter((subject) => subject.kind === kind);
  return subjects
    .map(({ name, namespace }) => (kind === "ServiceAccount" ? `${namespace ?? ""}/${name}` : name))
    .join(", ");
}
