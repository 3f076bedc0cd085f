import { getSubject, type RequestServed } from "@flotilla/recording";
import { useMemo, useState } from "preact/hooks";
import { useDashboard, useTexts } from "../state/context.ts";
import { Commands } from "../terminal/commands.tsx";
import { AppRow } from "./app-row.tsx";
import { buildApps } from "./apps.ts";
import { RequestPath } from "./request-path.tsx";

const MAX_APPS = 50;
/** The largest number of apps whose rows start expanded. */
const MAX_OPEN = 2;
const EXAMPLE =
  "kubectl create deployment hello --image=nginx --replicas=3\nkubectl expose deployment hello --port=80";

/** Renders each workload with its pods, the Services that send them traffic, and what they call. */
export function Workloads() {
  const dashboard = useDashboard();
  const { workloads: strings, editor } = useTexts();
  const table = dashboard.table.value;
  const all = useMemo(() => buildApps(table), [table]);
  const [namespace, setNamespace] = useState("");
  const [followed, setFollowed] = useState<RequestServed>();
  const version = dashboard.eventsVersion.value;
  const until = dashboard.selectedTime.value ?? Number.POSITIVE_INFINITY;
  const lastWrites = useMemo(() => {
    const writes = dashboard.events
      .between(0, until)
      .filter((event): event is RequestServed => event.type === "request" && event.code < 300);
    return new Map(writes.map((request) => [getSubject(request), request]));
  }, [version, until]);
  if (followed) return <RequestPath request={followed} close={() => setFollowed(undefined)} />;

  const apps = all.filter((app) =>
    namespace ? app.namespace === namespace : !app.namespace.startsWith("kube-"),
  );
  const namespaces = [...new Set([...all.map((app) => app.namespace), namespace])].filter(Boolean);
  return (
    <section class="workloads" aria-label={strings.title}>
      <div class="filter">
        {apps.length > 0 && <small>{strings.about}</small>}
        <select
          aria-label={editor.namespace}
          value={namespace}
          onChange={(event) => setNamespace(event.currentTarget.value)}
        >
          <option value="">{strings.userNamespaces}</option>
          {namespaces.map((name) => (
            <option key={name}>{name}</option>
          ))}
        </select>
      </div>
      {apps.length === 0 && (
        <div class="empty">
          <p>{strings.none}</p>
          {dashboard.deps.loadScreen && <Commands text={EXAMPLE} />}
        </div>
      )}
      <ul>
        {apps.slice(0, MAX_APPS).map((app) => {
          const request = app.workload && lastWrites.get(app.workload.key);
          return (
            <AppRow
              key={app.id}
              app={app}
              startsOpen={apps.length <= MAX_OPEN}
              follow={request && (() => setFollowed(request))}
            />
          );
        })}
      </ul>
      {apps.length > MAX_APPS && <p class="note">{editor.more(MAX_APPS)}</p>}
    </section>
  );
}
