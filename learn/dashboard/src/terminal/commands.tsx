import { usePage, useTexts } from "../state/context.ts";

/** Commands, with a button that writes them into a terminal. */
export function Commands({ text }: { text: string }) {
  const page = usePage();
  const { terminal } = useTexts();
  return (
    <div class="commands">
      <pre>{text}</pre>
      <button type="button" title={terminal.typeHint} onClick={() => page.typeCommand(text)}>
        {terminal.type}
      </button>
    </div>
  );
}
