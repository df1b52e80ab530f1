/** Runs `work` with Node's warnings suppressed, because users cannot act on those about experimental features. */
export function quietly<Result>(work: () => Result): Result {
  const { emitWarning } = process;
  process.emitWarning = () => {};
  try {
    return work();
  } finally {
    process.emitWarning = emitWarning;
  }
}
