import { useDashboard, useTexts } from "../state/context.ts";
import type { Edited } from "../state/editor.ts";
import { Why } from "../why/why.tsx";
import { ProblemText } from "./problem.tsx";
import { YamlField } from "./yaml-field.tsx";

/** Renders the YAML editor for an existing object or for new ones. */
export function Editor({ edited }: { edited: Edited }) {
  const { editor: state } = useDashboard();
  const texts = useTexts();
  const { editor } = texts;
  const draft = state.draft.value;
  const busy = state.busy.value;
  const isChanged = draft !== undefined && draft.text !== draft.before;

  return (
    <>
      <div class="actions">
        <button type="button" onClick={() => state.open(undefined)}>
          ‹ {editor.back}
        </button>
        {edited !== "new" && (
          <button
            type="button"
            disabled={busy}
            onClick={() => state.reload({ revealSecret: draft?.hidden === false })}
          >
            {isChanged ? editor.discard : editor.reload}
          </button>
        )}
      </div>
      {edited === "new" && <p class="note">{editor.newHint}</p>}
      {!draft && <p class="note">{texts.details.loading}</p>}
      {draft?.hidden && (
        <div class="actions">
          <p class="note">{editor.hidden}</p>
          <button type="button" onClick={() => state.reload({ revealSecret: true })}>
            {editor.reveal}
          </button>
        </div>
      )}
      {draft && (draft.before || edited === "new") && (
        <YamlField label={edited === "new" ? editor.new : editor.text(edited.name)} draft={draft} />
      )}
      {edited !== "new" && <Why of={edited} />}
      {draft?.problem && <ProblemText problem={draft.problem} />}
      {draft && !draft.hidden && (
        <button
          type="button"
          class="main apply"
          disabled={busy || !isChanged}
          title={editor.applyHint}
          onClick={() => state.apply()}
        >
          {busy ? editor.applying : editor.apply}
        </button>
      )}
    </>
  );
}
