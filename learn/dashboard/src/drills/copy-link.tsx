import { useState } from "preact/hooks";
import { useDashboard, useTexts } from "../state/context.ts";
import { useDrillTexts } from "./texts.ts";

/** Copies the link that starts the same drill. Only the playground has links. */
export function CopyLink() {
  const { deps } = useDashboard();
  const { locale } = useTexts();
  const strings = useDrillTexts();
  const [result, setResult] = useState<"copied" | "notCopied">();
  const query = deps.scenario?.info.value.drill;
  if (!query) return null;
  const copy = () =>
    deps.copy(new URL(`?${query}&lang=${locale}`, deps.address.href()).href).then(
      () => setResult("copied"),
      () => setResult("notCopied"),
    );
  return (
    <button
      type="button"
      class="quiet"
      aria-live="polite"
      title={strings.linkHint}
      onClick={copy}
      onBlur={() => setResult(undefined)}
    >
      {strings[result ?? "link"]}
    </button>
  );
}
