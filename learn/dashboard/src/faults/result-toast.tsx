import { useEffect } from "preact/hooks";
import { useDashboard, useTexts } from "../state/context.ts";

const SHOWN_MS = 15_000;

/** A toast with the result of the last action: the equivalent CLI command, or the error. */
export function ResultToast() {
  const dashboard = useDashboard();
  const { page: words } = useTexts();
  const answer = dashboard.answer.value;
  const command = answer?.ok ? answer.reply.command : "";
  const close = () => (dashboard.answer.value = undefined);
  useEffect(() => (answer ? dashboard.deps.after(SHOWN_MS, close) : undefined), [answer]);
  return (
    <div class="answer" role="status" data-shown={answer !== undefined} data-ok={answer?.ok}>
      {answer && (
        <>
          <div>
            <p>{answer.ok ? answer.reply.message : `${words.refused} ${answer.message}`}</p>
            {command && (
              <p>
                {words.sameAs} <code>{command}</code>
              </p>
            )}
          </div>
          {command && (
            <button type="button" onClick={() => dashboard.deps.copy(command)}>
              {words.copy}
            </button>
          )}
          <button type="button" class="close" aria-label={words.close} onClick={close}>
            ✕
          </button>
        </>
      )}
    </div>
  );
}
