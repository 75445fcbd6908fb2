import { NetError } from '@tickmesh/shared'

const PROBLEMS = {
  cpu: 'the server is too busy for more players.',
  memory: 'the server has no memory for more players.',
  room: 'the server has no memory for another room.',
  match: 'a stored match waits until the server has memory for it.',
}

export type BusyCause = keyof typeof PROBLEMS

/** A refusal with a time. It is no fault of the client, so the log does not list each such refusal. */
export class ServerBusyError extends NetError {
  override readonly retryAfterMs: number

  /** `limit` names the memory limit that is reached. */
  constructor(retryAfterMs: number, cause: BusyCause = 'cpu', limit?: string) {
    const problem = limit === undefined ? PROBLEMS[cause] : `${PROBLEMS[cause]} The limit of ${limit} is near.`
    const remedy = `Try again in ${Math.ceil(retryAfterMs / 1000)} s.`
    super(cause === 'match' ? 'NOT_READY' : 'TOO_MANY_CONNECTIONS', problem, remedy)
    this.retryAfterMs = retryAfterMs
  }
}
