/**
 * CRI's messages. Adapters import them from here, so that they don't depend on the generated code.
 */
export * from "@flotilla/rpc/cri";
