/** Counts checks of clients, each until it has ended or its client disconnects, whichever comes first. */
export class PendingAuthChecks {
  count = 0

  follow<Result>(signal: AbortSignal, check: Promise<Result>): Promise<Result> {
    if (signal.aborted) return check
    this.count++
    let counts = true
    const done = (): void => {
      if (counts) this.count--
      counts = false
    }
    signal.addEventListener('abort', done, { once: true })
    return check.finally(() => {
      done()
      signal.removeEventListener('abort', done)
    })
  }
}
