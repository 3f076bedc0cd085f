import type { FunctionComponent } from "preact";
import { useEffect, useState } from "preact/hooks";
import { PanelHeader } from "../panel/panel-header.tsx";
import { useTexts } from "../state/context.ts";

/** Renders the drills panel. Its code and texts are loaded when it is first opened. */
export function LazyDrills() {
  const { page, details } = useTexts();
  const [loaded, setLoaded] = useState<{ Drills: FunctionComponent } | Error>();
  useEffect(() => void import("./drills.tsx").then(setLoaded, setLoaded), []);
  return (
    <>
      <PanelHeader title={page.drills} />
      {loaded === undefined && <p class="note">{details.loading}</p>}
      {loaded instanceof Error ? (
        <p class="problem">{`${page.refused} ${loaded.message}`}</p>
      ) : (
        loaded && <loaded.Drills />
      )}
    </>
  );
}
