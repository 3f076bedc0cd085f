import { PanelHeader } from "../panel/panel-header.tsx";
import { useDashboard, useTexts } from "../state/context.ts";
import { Editor } from "./editor.tsx";
import { ObjectList } from "./object-list.tsx";

/** Renders the object list or the editor. Both are only available in the live view. */
export function Objects() {
  const dashboard = useDashboard();
  const texts = useTexts();
  const edited = dashboard.editor.edited.value;
  const about =
    typeof edited === "object"
      ? [edited.type, edited.namespace].filter(Boolean).join(", ")
      : undefined;

  return (
    <>
      <PanelHeader
        title={
          edited === undefined
            ? texts.page.objects
            : edited === "new"
              ? texts.editor.new
              : edited.name
        }
        about={about}
      />
      {dashboard.selectedTime.value !== undefined ? (
        <>
          <p class="note">{texts.editor.past}</p>
          <button
            type="button"
            class="shell"
            onClick={() => (dashboard.selectedTime.value = undefined)}
          >
            {texts.axis.backToLive}
          </button>
        </>
      ) : edited === undefined ? (
        <ObjectList />
      ) : (
        <Editor edited={edited} />
      )}
    </>
  );
}
