/** A client that notes all that it learns. */
import { joinOver, type Room, spectateOver } from '@tickmesh/client'
import { createLinkPair, Impairment, type Link } from '@tickmesh/shared/internal'
import { type NetError, toPlain } from 'tickmesh'
import type { Lab } from 'tickmesh/testing/advanced'
import { type Game, game } from './game.ts'
import { plainWorld } from './script.ts'

export interface Notes {
  note(what: string, value: unknown): void
  /** Notes the value only if it differs from the last one of this name. */
  noteChange(what: string, value: unknown): void
}

export const SPECTATOR = 'spectator'
const DELAY_MS = 5

export class ObservedClient {
  room: Room<Game> | undefined
  /** How often it has dialled again. */
  redials = 0
  cuts = 0
  readonly #name: string
  readonly #notes: Notes
  #link: Link | undefined

  constructor(lab: Lab<Game>, notes: Notes, account: string, room: string, development: boolean) {
    this.#name = `client ${account} in ${room}`
    this.#notes = notes
    const connect = (): Link => {
      const [up, down] = [new Impairment({ delayMs: DELAY_MS }), new Impairment({ delayMs: DELAY_MS })]
      const [near, far] = createLinkPair(lab.scheduler, up, down, { ordered: true })
      lab.host.accept(far)
      this.#link = far
      return near
    }
    const redial = async () => {
      this.redials++
      return connect()
    }
    const options = { auth: account, room, development, redial }
    const joining =
      account === SPECTATOR
        ? spectateOver(game, connect(), lab.clientHost(), { ...options, delayMs: 0 })
        : joinOver(game, connect(), lab.clientHost(), options)
    joining.then(
      (joined) => this.#observe(joined),
      ({ code }: NetError) => this.note('is refused', code),
    )
  }

  note(what: string, value: unknown): void {
    this.#notes.note(`${this.#name} ${what}`, value)
  }

  #observe(room: Room<Game>): void {
    this.room = room
    const shared = () => ({ attributes: room.attributes, players: toPlain([...room.players.values()]) })
    room.onMessage('told', ({ line }) => this.note('message', { line, ...shared() }))
    room.onEvent('rang', (values) => this.note('event', values))
    room.onEventWithdrawn('rang', (values) => this.note('withdrawn event', values))
    room.onAttributes(() => this.note('attributes', room.attributes))
    room.onPlayers(() => this.note('players', shared().players))
    room.onNotice((notice) => this.note('notice', notice))
    room.onState(() => this.note('view', room.state))
    room.onConnection(({ state }) => this.note('connection', state))
    room.onClose((reason) => this.note('is closed', { ...reason, to: room.destination }))
  }

  get isPlaying(): boolean {
    return this.room?.connection.state === 'connected'
  }

  cut(): void {
    this.cuts++
    this.#link?.close({ code: 'TIMED_OUT', message: 'The test has cut the connection.' })
  }

  noteState(): void {
    const { room } = this
    if (room === undefined || !this.isPlaying) return
    const { team, level, debug } = room
    this.#notes.noteChange(`${this.#name} sees`, { team, level, ...plainWorld(debug.server as never) })
  }
}
