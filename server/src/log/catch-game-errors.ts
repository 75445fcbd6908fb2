/** Calls functions of the game whose failure must not end the process. They may be `async`. */

/** Accepts every object with a `then` method, such as the query builders of databases. */
export function isThenable(value: unknown): value is PromiseLike<unknown> {
  return typeof value === 'object' && value !== null && 'then' in value && typeof value.then === 'function'
}

/** For a function that must answer at once, but may be `async` by mistake. Its caller deals with the wrong result. */
export function ignoreRejection<Result>(result: Result): Result {
  if (isThenable(result)) Promise.resolve(result).catch(() => {})
  return result
}

/** `onFailure` gets the error if `run` throws or rejects. */
export function callGuarded(run: () => unknown, onFailure: (error: unknown) => void): void {
  try {
    const result = run()
    if (isThenable(result)) Promise.resolve(result).catch(onFailure)
  } catch (error) {
    onFailure(error)
  }
}
