/** Why a watch does not work. */
export interface WatchFailure {
  readonly message: string;
  /** Whether the cause is a missing right, which does not pass by itself. */
  readonly isForbidden: boolean;
}

/** The failure of a watch, from the state of its informer's store. */
export function watchFailureOf(
  resource: string,
  { failure, isForbidden = false }: { readonly failure: string | undefined; readonly isForbidden?: boolean },
): WatchFailure | undefined {
  return failure === undefined ? undefined : { message: `cannot watch ${resource}: ${failure}`, isForbidden };
}
