import type { Key } from "@flotilla/recording";
import { useDashboard, useTexts } from "../state/context.ts";
import { getUrls, servedIn } from "./addresses.ts";

/** The maximum number of links in the overview. The others are in the list of objects. */
const LIMIT = 8;

/** Renders the links that open a Service or an Ingress. They only appear in the live view. */
export function OpenLinks({ of }: { of: Key }) {
  const dashboard = useDashboard();
  const { open } = useTexts();
  const urls = dashboard.selectedTime.value === undefined ? getUrls(of, dashboard.table.value) : [];
  return urls.length === 0 ? null : (
    <section>
      <h3>{open.title}</h3>
      {urls.map((url) => (
        <p key={url}>
          <Link url={url} />
        </p>
      ))}
    </section>
  );
}

/** Renders a short link beside the name of an object. */
export function OpenLink({ of }: { of: Key }) {
  const dashboard = useDashboard();
  const { open } = useTexts();
  const url = getUrls(of, dashboard.table.value)[0];
  return url ? <Link url={url} text={open.short} /> : null;
}

/** Renders all user Services and Ingresses that a browser can open. */
export function Served() {
  const dashboard = useDashboard();
  const { open } = useTexts();
  const served = dashboard.selectedTime.value === undefined ? servedIn(dashboard.table.value) : [];
  return served.length === 0 ? null : (
    <section class="served">
      <h2>{open.title}</h2>
      <ul>
        {served.slice(0, LIMIT).map(({ key, url }) => (
          <li key={url}>
            <Link url={url} />
            <button type="button" onClick={() => (dashboard.selected.value = key)}>
              {open[key.startsWith("ingress/") ? "ingress" : "service"]}
            </button>
          </li>
        ))}
      </ul>
      {served.length > LIMIT && <p class="note">{open.more(served.length - LIMIT)}</p>}
    </section>
  );
}

function Link({ url, text = url.slice("http://".length, -1) }: { url: string; text?: string }) {
  return (
    <a href={url} title={url} target="_blank" rel="noreferrer">
      {text}
    </a>
  );
}
