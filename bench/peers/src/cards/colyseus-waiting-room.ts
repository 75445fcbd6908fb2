/** What `withWaitingRoom` and `addChatLine` do, on Colyseus: names, a host, kicks, ready buttons and chat lines. */
import { type Client, type Deferred, type Delayed, Room } from '@colyseus/core'
import { type ArraySchema, type MapSchema, type SchemaType, schema, t } from '@colyseus/schema'

export const Player = schema(
  { name: t.string(), isHost: t.boolean(), isReady: t.boolean(), connected: t.boolean() },
  'Player',
)
export const ChatLine = schema({ from: t.string(), text: t.string() }, 'ChatLine')

interface State {
  phase: string
  players: MapSchema<SchemaType<typeof Player>>
}

const GRACE_SECONDS = 300
const KICKED = 4100

export abstract class WaitingRoom<Own extends State> extends Room<{ state: Own }> {
  /** A secret that each browser keeps, by session id. */
  private readonly guests = new Map<string, unknown>()
  private readonly kicked = new Set<unknown>()
  private readonly returns = new Map<string, Deferred<Client>>()
  private hostTimer: Delayed | undefined

  protected abstract start(): void

  private get players(): State['players'] {
    return (this.state as State).players
  }

  override async onCreate(): Promise<void> {
    this.onMessage('ready', ({ sessionId }, on: unknown) => {
      const player = this.players.get(sessionId)
      if (player && (this.state as State).phase === 'waiting') player.isReady = on === true
      this.startIfReady()
    })
    this.onMessage('kick', ({ sessionId }, id: string) => {
      if (!this.players.get(sessionId)?.isHost || id === sessionId || !this.players.has(id)) return
      this.kicked.add(this.guests.get(id))
      this.returns.get(id)?.reject(new Error('kicked'))
      this.kickClient(id, KICKED, 'The host has removed you from this room.')
    })
    await this.setPrivate()
  }

  override onJoin({ sessionId }: Client, options?: { name?: unknown; guest?: unknown }): void {
    const guest = options?.guest ?? sessionId
    if (this.kicked.has(guest)) throw new Error('The host has removed you from this room.')
    this.guests.set(sessionId, guest)
    const wanted = safeLine(options?.name).slice(0, 12) || 'Player'
    const taken = new Set([...this.players.values()].map(({ name }) => name.toLowerCase()))
    let name = wanted
    for (let number = 2; taken.has(name.toLowerCase()); number++) name = `${wanted} ${number}`
    this.players.set(sessionId, new Player({ name, isHost: false, isReady: false, connected: true }))
    this.fillHost()
  }

  override onDrop(client: Client, code?: number): void {
    const player = this.players.get(client.sessionId)
    if (player === undefined || code === KICKED) return
    player.connected = false
    this.returns.set(client.sessionId, this.allowReconnection(client, GRACE_SECONDS))
    if (!player.isHost) return
    this.hostTimer = this.clock.setTimeout(() => {
      player.isHost = false
      this.fillHost()
    }, 30_000)
  }

  override onReconnect({ sessionId }: Client): void {
    const player = this.players.get(sessionId)
    if (player) player.connected = true
    if (player?.isHost) this.hostTimer?.clear()
    this.fillHost()
  }

  override onLeave({ sessionId }: Client): void {
    for (const bySession of [this.players, this.guests, this.returns]) bySession.delete(sessionId)
    this.fillHost()
    this.startIfReady()
  }

  private fillHost(): void {
    const players = [...this.players.values()]
    const successor = players.find(({ connected }) => connected)
    if (successor && !players.some(({ isHost }) => isHost)) successor.isHost = true
  }

  private startIfReady(): void {
    const players = [...this.players.values()]
    if (players.length === 0 || !players.every(({ isReady }) => isReady)) return
    for (const player of players) player.isReady = false
    this.start()
  }
}

export function addChatLine(lines: ArraySchema<SchemaType<typeof ChatLine>>, from: string, typed: unknown): void {
  const text = safeLine(typed).slice(0, 140)
  if (text !== '') lines.push(new ChatLine({ from, text }))
  if (lines.length > 30) lines.shift()
}

function safeLine(text: unknown): string {
  return typeof text === 'string' ? text.replace(/[\s\p{Cc}\p{Cf}]+/gu, ' ').trim() : ''
}
