import { getSubject, type RequestServed } from "@flotilla/recording";
import { useMemo, useState } from "preact/hooks";
import { useDashboard, useTexts } from "../state/context.ts";
import { Commands } from "../terminal/commands.tsx";
import { AppRow } from "./app-row.tsx";
import { buildApps } from "./apps.ts";
import { isShown, NamespaceFilter } from "./namespace-filter.tsx";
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

  const apps = all.filter((app) => isShown(app.namespace, dashboard.namespace.value));
  return (
    <section class="workloads" aria-label={strings.title}>
      <NamespaceFilter
        namespaces={all.map((app) => app.namespace)}
        about={apps.length > 0 && strings.about}
      />
      {apps.length === 0 && (
        <div class="empty">
          <p>{strings.none}</p>
          {dashboard.deps.loadScreen && !dashboard.labs.classroom.value?.lab && (
            <Commands text={EXAMPLE} />
          )}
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
