export type { FakeAction, Reactor } from "./calls.ts";
export { FakeApiClient } from "./fake-client.ts";
export { asStored } from "./fixtures.ts";
