import type { FunctionComponent } from "preact";
import { useEffect, useState } from "preact/hooks";
import { useTexts } from "../state/context.ts";
import { PanelHeader } from "./panel-header.tsx";

interface Props {
  title: string;
  load: () => Promise<FunctionComponent>;
}

/** Renders a panel whose code is loaded when it is first opened. */
export function LazyPanel({ title, load }: Props) {
  const { page, details } = useTexts();
  const [loaded, setLoaded] = useState<{ Content: FunctionComponent } | Error>();
  useEffect(() => void load().then((Content) => setLoaded({ Content }), setLoaded), []);
  return (
    <>
      <PanelHeader title={title} />
      {loaded === undefined && <p class="note">{details.loading}</p>}
      {loaded instanceof Error ? (
        <p class="problem">{`${page.refused} ${loaded.message}`}</p>
      ) : (
        loaded && <loaded.Content />
      )}
    </>
  );
}
