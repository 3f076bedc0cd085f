import { Code, RpcError } from "@flotilla/rpc";

/** A failed CRI call. `code` is the gRPC status, which the kubelet acts on. */
export class CriError extends RpcError {
  override name = "CriError";
}

/** All errors that runtime handlers return. */
export const criErrors = {
  sandboxNotFound: (id: string) => new CriError(Code.NOT_FOUND, `pod sandbox "${id}" not found`),
  containerNotFound: (id: string) => new CriError(Code.NOT_FOUND, `container "${id}" not found`),
  imageNotFound: (image: string) => new CriError(Code.NOT_FOUND, `image "${image}" not found`),
  missing: (field: string) => new CriError(Code.INVALID_ARGUMENT, `${field} is required`),
  invalid: (why: string) => new CriError(Code.INVALID_ARGUMENT, why),
  wrongState: (id: string, state: string, requested: string) =>
    new CriError(Code.FAILED_PRECONDITION, `container "${id}" is ${state}, not ${requested}`),
  unknownHandler: (name: string, known: string[]) =>
    new CriError(
      Code.INVALID_ARGUMENT,
      `no runtime handler "${name}" is configured; known: ${known.join(", ")}`,
    ),
  timeout: (what: string, limitSeconds: number) =>
    new CriError(Code.DEADLINE_EXCEEDED, `${what} timed out after ${limitSeconds}s`),
  unsupported: (what: string) => new CriError(Code.UNIMPLEMENTED, what),
  failed: (what: string, why: string) => new CriError(Code.UNKNOWN, `${what}: ${why}`),
};
