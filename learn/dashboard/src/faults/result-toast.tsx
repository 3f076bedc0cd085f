import { useEffect } from "preact/hooks";
import { useDashboard, useTexts } from "../state/context.ts";

const TOAST_DURATION_MS = 15_000;

/** Renders a toast with the result of the last action: the equivalent CLI command, or the error. */
export function ResultToast() {
  const dashboard = useDashboard();
  const { page: strings } = useTexts();
  const result = dashboard.answer.value;
  const command = result?.ok ? result.reply.command : "";
  const close = () => (dashboard.answer.value = undefined);
  useEffect(() => (result ? dashboard.deps.after(TOAST_DURATION_MS, close) : undefined), [result]);

  return (
    <div class="toast" role="status" data-shown={result !== undefined} data-ok={result?.ok}>
      {result && (
        <>
          <div>
            <p>{result.ok ? result.reply.message : `${strings.refused} ${result.message}`}</p>
            {command && (
              <p>
                {strings.sameAs} <code>{command}</code>
              </p>
            )}
          </div>
          {command && (
            <button type="button" onClick={() => dashboard.deps.copy(command)}>
              {strings.copy}
            </button>
          )}
          <button type="button" class="close" aria-label={strings.close} onClick={close}>
            ✕
          </button>
        </>
      )}
    </div>
  );
}
