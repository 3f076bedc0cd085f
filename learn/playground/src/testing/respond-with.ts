/** What a program uses of a Web Worker's global object. */
interface WorkerScope {
  onmessage: (event: { data: string }) => void;
  postMessage(answer: string): void;
}
// The types of Node, which the rest of this room has, don't include it.
const scope = globalThis as unknown as WorkerScope;

/** Answers the questions of a page, which come one after the other. */
export function answerWith(answer: (question: string) => Promise<string>): void {
  scope.onmessage = ({ data }) => void answer(data).then((text) => scope.postMessage(text));
}
