/** The subset of a Web Worker's global scope that is used here. */
interface WorkerScope {
  onmessage: (event: { data: string }) => void;
  postMessage(message: string): void;
}
// This package uses Node's types, which don't include it.
const scope = globalThis as unknown as WorkerScope;

/** Handles a page's requests, which arrive one at a time. */
export function respondWith(respond: (message: string) => Promise<string>): void {
  scope.onmessage = ({ data }) => void respond(data).then((text) => scope.postMessage(text));
}
