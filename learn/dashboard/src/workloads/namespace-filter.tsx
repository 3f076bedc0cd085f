import { useDashboard, useTexts } from "../state/context.ts";

/** @param selected as in `Dashboard.namespace` */
export const isShown = (namespace: string, selected: string): boolean =>
  selected === "" ? !namespace.startsWith("kube-") : namespace === selected;

/** Renders a sentence about a view, and the choice of its namespace. */
export function NamespaceFilter({
  namespaces,
  about,
}: {
  namespaces: readonly string[];
  about: string | false;
}) {
  const { namespace } = useDashboard();
  const { workloads, editor } = useTexts();
  const choices = [...new Set([...namespaces, namespace.value])].filter(Boolean);
  return (
    <div class="filter">
      {about && <small>{about}</small>}
      <select
        aria-label={editor.namespace}
        value={namespace.value}
        onChange={(event) => (namespace.value = event.currentTarget.value)}
      >
        <option value="">{workloads.userNamespaces}</option>
        {choices.map((name) => (
          <option key={name}>{name}</option>
        ))}
      </select>
    </div>
  );
}
