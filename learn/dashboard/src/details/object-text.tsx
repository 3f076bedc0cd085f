import { getEntryType, type Key } from "@flotilla/recording";
import { useDashboard, useTexts } from "../state/context.ts";
import { CollapsibleText } from "./collapsible-text.tsx";
import { findObjectRef } from "./object-ref.ts";

/**
 * Renders the selection's Kubernetes object at the displayed time. It is editable in the live view.
 */
export function ObjectText({ of }: { of: Key }) {
  const dashboard = useDashboard();
  const { details } = useTexts();
  const object = findObjectRef(of);
  if (!object) return null;

  const selectedTime = dashboard.selectedTime.value;
  const edit = () => {
    dashboard.selected.value = undefined;
    dashboard.panel.value = "objects";
    dashboard.editor.open(object);
  };

  const load = async () => {
    const [found, { stringify }] = await Promise.all([
      dashboard.requests.object(of, selectedTime),
      import("yaml"),
    ]);
    // Hollow nodes aren't recorded.
    if (found === undefined && selectedTime === undefined && getEntryType(of) === "node") {
      return dashboard.requests.yaml(object, { revealSecret: false });
    }
    return stringify(found);
  };

  return (
    <>
      <CollapsibleText
        title={details.object}
        of={`${of} ${selectedTime}`}
        load={load}
        none={details.notFound}
      >
        {selectedTime !== undefined && (
          <p class="note">{dashboard.end === undefined ? details.fixedPast : details.fixedFile}</p>
        )}
      </CollapsibleText>
      {selectedTime === undefined && (
        <button type="button" class="shell" onClick={edit}>
          {details.edit}
        </button>
      )}
    </>
  );
}
