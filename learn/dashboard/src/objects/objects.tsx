import { PanelHeader } from "../panel/panel-header.tsx";
import { usePage, useTexts } from "../state/context.ts";
import { Editor } from "./editor.tsx";
import { ObjectList } from "./object-list.tsx";

/** The object list or editor. Only available in the live view. */
export function Objects() {
  const page = usePage();
  const texts = useTexts();
  const edited = page.editor.edited.value;
  const about = typeof edited === "object" ? [edited.type, edited.namespace].filter(Boolean).join(", ") : undefined;
  return (
    <>
      <PanelHeader title={edited === undefined ? texts.page.objects : edited === "new" ? texts.editor.new : edited.name} about={about} />
      {page.moment.value !== undefined ? (
        <>
          <p class="note">{texts.editor.past}</p>
          <button type="button" class="shell" onClick={() => (page.moment.value = undefined)}>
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
