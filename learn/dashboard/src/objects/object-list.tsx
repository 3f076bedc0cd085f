import type { ObjectList as Listed, ObjectKind } from "@flotilla/recording";
import { useEffect, useState } from "preact/hooks";
import { OpenLink } from "../open/open-links.tsx";
import { useDashboard, useTexts } from "../state/context.ts";

const REFRESH_MS = 3000;
const NAMESPACES = "v1/namespaces";
/** The kinds that can be opened in a browser, and their entry types. */
const SERVED: Record<string, "service" | "ingress"> = {
  "v1/services": "service",
  "networking.k8s.io/v1/ingresses": "ingress",
};

interface Loaded {
  kinds: readonly ObjectKind[];
  namespaces: readonly string[];
  list?: Listed;
  problem?: string;
}

/** Lists the objects of a kind, and polls every few seconds. */
function useObjects(type: string, namespace: string): Loaded {
  const dashboard = useDashboard();
  const [loaded, setLoaded] = useState<Loaded>({ kinds: [], namespaces: [] });

  useEffect(() => {
    let isMounted = true;
    let cancel = () => {};

    const load = async () => {
      try {
        const [kinds, list, namespaceList] = await Promise.all([
          dashboard.requests.kinds(),
          dashboard.requests.list(type, namespace || undefined),
          dashboard.requests.list(NAMESPACES),
        ]);
        if (isMounted) {
          setLoaded({ kinds, namespaces: namespaceList.rows.map(({ name }) => name), list });
        }
      } catch (error) {
        if (isMounted) setLoaded((last) => ({ ...last, problem: (error as Error).message }));
      }
      if (isMounted) cancel = dashboard.deps.after(REFRESH_MS, load);
    };

    setLoaded(({ kinds, namespaces }) => ({ kinds, namespaces }));
    void load();
    return () => {
      isMounted = false;
      cancel();
    };
  }, [type, namespace]);

  return loaded;
}

/** Lists objects as `kubectl get` does, for any kind. A click opens an object in the editor. */
export function ObjectList() {
  const dashboard = useDashboard();
  const { editor } = useTexts();
  const [filter, setFilter] = useState("");

  const type = dashboard.editor.type.value;
  const namespace = dashboard.editor.namespace.value;
  const { kinds, namespaces, list, problem } = useObjects(type, namespace);
  const isNamespaced = kinds.find((kind) => kind.type === type)?.namespaced ?? true;
  const rows = list?.rows.filter((row) => `${row.namespace} ${row.name}`.includes(filter)) ?? [];

  return (
    <>
      <div class="choose">
        <ChooseKind kinds={kinds} />
        {isNamespaced && <ChooseNamespace namespaces={namespaces} />}
        <input
          type="search"
          placeholder={editor.filter}
          aria-label={editor.filter}
          value={filter}
          onInput={(event) => setFilter(event.currentTarget.value)}
        />
        <button type="button" onClick={() => dashboard.editor.open("new")}>
          {editor.new}
        </button>
      </div>
      {problem && (
        <p class="problem" role="alert">
          {problem}
        </p>
      )}
      {list && rows.length === 0 && <p class="note">{editor.empty}</p>}
      {list && rows.length > 0 && (
        <Rows
          type={type}
          columns={list.columns}
          rows={rows}
          withNamespace={isNamespaced && !namespace}
        />
      )}
      {list?.more && <p class="note">{editor.more(list.rows.length)}</p>}
    </>
  );
}

function ChooseKind({ kinds }: Pick<Loaded, "kinds">) {
  const { type } = useDashboard().editor;
  return (
    <select
      aria-label={useTexts().editor.kind}
      value={type.value}
      onChange={(event) => (type.value = event.currentTarget.value)}
    >
      {kinds.map(({ type, kind, group }) => (
        <option key={type} value={type}>
          {group ? `${kind} (${group})` : kind}
        </option>
      ))}
    </select>
  );
}

function ChooseNamespace({ namespaces }: Pick<Loaded, "namespaces">) {
  const { namespace } = useDashboard().editor;
  const { editor } = useTexts();
  return (
    <select
      aria-label={editor.namespace}
      value={namespace.value}
      onChange={(event) => (namespace.value = event.currentTarget.value)}
    >
      <option value="">{editor.all}</option>
      {namespaces.map((name) => (
        <option key={name}>{name}</option>
      ))}
    </select>
  );
}

/** A longer cell may wrap anywhere, so that the table fits into its panel. */
const MAX_UNBROKEN = 16;

interface RowsProps extends Pick<Listed, "columns" | "rows"> {
  type: string;
  /** Whether there is a column for the namespace, because the objects are in several. */
  withNamespace: boolean;
}

function Rows({ type, columns, rows, withNamespace }: RowsProps) {
  const dashboard = useDashboard();
  const { editor } = useTexts();
  const served = SERVED[type];

  const name = (row: Listed["rows"][number]) => (
    <>
      <button
        type="button"
        onClick={() => dashboard.editor.open({ type, name: row.name, namespace: row.namespace })}
      >
        {row.name}
      </button>
      {served && <OpenLink of={`${served}/${row.namespace}/${row.name}`} />}
    </>
  );

  return (
    <div class="table">
      <table>
        <thead>
          <tr>
            {columns.map((column) => (
              <th key={column}>{column}</th>
            ))}
            {withNamespace && <th>{editor.namespace}</th>}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr key={`${row.namespace}/${row.name}`}>
              {row.cells.map((cell, at) => (
                <td key={columns[at]} data-long={String(cell).length > MAX_UNBROKEN}>
                  {at > 0 ? cell : name(row)}
                </td>
              ))}
              {withNamespace && <td>{row.namespace}</td>}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
