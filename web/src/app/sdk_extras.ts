/** The parts of the TypeScript SDK that load after the start. */
export * from "../../../client-sdk/web/src/extras.ts";
