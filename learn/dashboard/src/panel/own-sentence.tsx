/**
 * Renders one of the dashboard's own sentences, which may have `code` and **strong** text. The first
 * view shows some, and so doesn't have to download a Markdown parser.
 */
export const OwnSentence = ({ of }: { of: string }) =>
  of.split(/(`[^`]+`|\*\*[^*]+\*\*)/).map((part, i) => {
    if (i % 2 === 0) return part;
    return part.startsWith("`") ? (
      <code key={i}>{part.slice(1, -1)}</code>
    ) : (
      <strong key={i}>{part.slice(2, -2)}</strong>
    );
  });
