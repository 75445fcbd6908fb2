/** Notes what operators do: in the log, and in the database if there is one. */
import type { Log } from '../log/log-line.ts'
import type { Requests } from './database.ts'
import { randomId } from './random-id.ts'
import { inRegion } from './row-key.ts'
import type { Ban } from './store-api.ts'

export const OPERATOR_ACTION = 'operator-action'
/** Stands for the operator when the game's own code acts. */
export const SERVER_CODE = 'server code'
const MAX_DETAIL = 500

export interface OperatorAction {
  readonly by: string
  readonly action: string
  readonly account?: string | undefined
  /** For the log, this must have no saved data, because a log outlasts an erasure. */
  readonly detail?: string | undefined
}

export class AuditLog {
  /** Undefined while the server has none. */
  database: Requests | undefined
  /** Stored with each action, because an action may name a room or a lobby. */
  region: string | undefined
  readonly #log: Log
  readonly #entropy: () => number
  #count = 0
  #lobbyOperator = SERVER_CODE

  constructor(log: Log, entropy: () => number) {
    this.#log = log
    this.#entropy = entropy
  }

  /** Never rejects, because the action has happened. The log gets `done`, and the database gets `stored`. */
  async add(done: OperatorAction, stored = done): Promise<void> {
    const about = [done.account, truncated(done.detail)].flatMap((text) => (text ? JSON.stringify(text) : []))
    const message = `${[`${done.by} did`, done.action, ...about].join(' ')}.`
    this.#log({ level: 'info', event: OPERATOR_ACTION, message })
    const { by, action, account = null, detail } = stored
    const id = `${String(++this.#count).padStart(10, '0')}-${randomId(this.#entropy, 2)}`
    const shown = this.region === undefined ? truncated(detail) : inRegion(truncated(detail), this.region).trimStart()
    try {
      await this.database?.request('addRecord', { id, by, action, account, detail: shown })
    } catch (error) {
      const lacks = `the database's record may lack this action, so keep this line: ${message} The cause: ${error}`
      this.#log({ level: 'warn', event: OPERATOR_ACTION, message: lacks })
    }
  }

  addBan(by: string, { subject: account, ms, reason }: Ban): Promise<void> {
    if (ms === 0) return this.add({ by, action: 'unban', account })
    const time = ms === null ? 'for ever' : `for ${Number((ms / 3_600_000).toPrecision(6))} h`
    return this.add({ by, action: 'ban', account, detail: reason === '' ? time : `${time}: ${reason}` })
  }

  readonly addLobbyBan = (account: string, isBanned: boolean): void =>
    void this.add({ by: this.#lobbyOperator, action: isBanned ? 'lobby.ban' : 'lobby.unban', account })

  /** The bans that `change` makes or lifts in the lobby are those of this operator. */
  inLobby(operator: string, change: () => void): void {
    this.#lobbyOperator = operator
    try {
      change()
    } finally {
      this.#lobbyOperator = SERVER_CODE
    }
  }
}

function truncated(detail = ''): string {
  return detail.length > MAX_DETAIL ? `${detail.slice(0, MAX_DETAIL - 1)}…` : detail
}
