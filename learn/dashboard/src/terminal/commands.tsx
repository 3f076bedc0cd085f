import { useDashboard, useTexts } from "../state/context.ts";

/** Renders commands, with a button that writes them into a terminal. */
export function Commands({ text }: { text: string }) {
  const dashboard = useDashboard();
  const { terminal } = useTexts();
  return (
    <div class="commands">
      <pre>{text}</pre>
      <button type="button" title={terminal.typeHint} onClick={() => dashboard.typeCommand(text)}>
        {terminal.type}
      </button>
    </div>
  );
}
