import type { Key } from "@flotilla/recording";
import { usePage, useTexts } from "../state/context.ts";
import { servedIn, urlsOf } from "./addresses.ts";

/** The others are in the list of objects. */
const LIMIT = 8;

/** Links that open a Service or an Ingress. Only in the live view. */
export function OpenLinks({ of }: { of: Key }) {
  const page = usePage();
  const { open } = useTexts();
  const urls = page.moment.value === undefined ? urlsOf(of, page.table.value) : [];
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

/** A short link beside the name of an object. */
export function OpenLink({ of }: { of: Key }) {
  const page = usePage();
  const { open } = useTexts();
  const url = urlsOf(of, page.table.value)[0];
  return url ? <Link url={url} text={open.short} /> : null;
}

/** All user Services and Ingresses that a browser can open. */
export function Served() {
  const page = usePage();
  const { open } = useTexts();
  const served = page.moment.value === undefined ? servedIn(page.table.value) : [];
  return served.length === 0 ? null : (
    <section class="served">
      <h2>{open.title}</h2>
      <ul>
        {served.slice(0, LIMIT).map(({ key, url }) => (
          <li key={url}>
            <Link url={url} />
            <button type="button" onClick={() => (page.selected.value = key)}>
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
    <a href={url} target="_blank" rel="noreferrer">
      {text}
    </a>
  );
}
