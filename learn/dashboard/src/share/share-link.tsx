import { useState } from "preact/hooks";
import { OwnSentence } from "../panel/own-sentence.tsx";
import { PanelHeader } from "../panel/panel-header.tsx";
import { useDashboard, useTexts } from "../state/context.ts";

/**
 * The length above which a link gets a warning. Browsers accept much longer URLs, but mail clients
 * and messengers truncate them.
 */
const MAX_CHARACTERS = 2000;

/** Creates a link to a copy of this cluster, with a question for the recipient. */
export function ShareLink() {
  const { deps } = useDashboard();
  const { playground, page } = useTexts();
  const [question, setQuestion] = useState("");
  const [result, setResult] = useState<{ link: string } | { problem: string }>();

  const createLink = async () => {
    try {
      if (!deps.scenario?.link) throw new Error("this cluster can't be shared");
      const link = await deps.scenario.link(question.trim());
      // Some browsers deny clipboard access. The link can still be copied manually.
      await deps.copy(link).catch(() => {});
      setResult({ link });
    } catch (error) {
      setResult({ problem: (error as Error).message });
    }
  };

  return (
    <>
      <PanelHeader title={playground.link} />
      <p class="note">{playground.linkAbout}</p>
      <label class="question-input">
        {playground.question}
        <input
          placeholder={playground.questionExample}
          value={question}
          onInput={(event) => setQuestion(event.currentTarget.value)}
        />
      </label>
      <button type="button" class="main apply" onClick={createLink}>
        {playground.make}
      </button>
      {result && "problem" in result && <p role="alert">{result.problem}</p>}
      {result && "link" in result && (
        <>
          <p role="status">
            {playground.copied(result.link.length)}{" "}
            {result.link.length > MAX_CHARACTERS && <OwnSentence of={playground.long} />}
          </p>
          <textarea class="yaml" readOnly aria-label={playground.link} value={result.link} />
          <p>
            {playground.inPage}{" "}
            <button
              type="button"
              class="shell"
              onClick={() => deps.copy(buildEmbedHtml(result.link))}
            >
              {page.copy}
            </button>
          </p>
          <textarea
            class="yaml"
            readOnly
            aria-label={playground.inPage}
            value={buildEmbedHtml(result.link)}
          />
        </>
      )}
    </>
  );
}

/** Returns the HTML that embeds a link's cluster in another page. */
function buildEmbedHtml(link: string): string {
  const [baseUrl = "", scenario = ""] = link.split("#scenario=");
  const script = new URL("flotilla-cluster.js", baseUrl).href;
  return `<script type="module" src="${script}"></script>\n<flotilla-cluster scenario="${scenario}"></flotilla-cluster>`;
}
