/** A failure that a person can do something about: its message is all there is to say. */
export class TestbedError extends Error {
  override readonly name: string = "TestbedError";
}

/** A program cannot be built here, because the Go module proxy forbids the download of one of its modules. */
export class ModuleRefusedError extends TestbedError {
  override readonly name = "ModuleRefusedError";
}

/** This machine lacks something that the testbed cannot install. */
export class MachineLacksError extends TestbedError {
  override readonly name = "MachineLacksError";

  constructor(missing: readonly string[]) {
    super(`This machine lacks ${missing.join("; ")}.`);
  }
}
