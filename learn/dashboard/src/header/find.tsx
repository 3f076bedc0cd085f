import { useState } from "preact/hooks";
import { useMedia } from "../layout/use-media.ts";
import { useDashboard, useTexts } from "../state/context.ts";
import { findKeys } from "./find-keys.ts";

/** Searches nodes, processes, pods, workloads and Services by substring. */
export function Find() {
  const dashboard = useDashboard();
  const texts = useTexts();
  const isNarrow = useMedia("(max-width: 900px)");
  const [query, setQuery] = useState("");
  const found = findKeys(dashboard.table.value.keys(), query);

  return (
    <search class="find">
      <input
        type="search"
        value={query}
        placeholder={isNarrow ? texts.page.search : texts.page.find}
        aria-label={texts.page.find}
        onInput={(event) => setQuery(event.currentTarget.value)}
        onKeyDown={(event) => event.key === "Escape" && setQuery("")}
      />
      {query && (
        <div class="found">
          <small role="status">{texts.page.found(found.length)}</small>
          {found.slice(0, 8).map((key) => (
            <button
              key={key}
              type="button"
              onClick={() => {
                dashboard.selected.value = key;
                setQuery("");
              }}
            >
              {key}
            </button>
          ))}
        </div>
      )}
    </search>
  );
}
