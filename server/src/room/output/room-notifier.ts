/**
 * Tells clients about the room: the welcome, who is there, changed attributes, where the match continues, and notices
 * about the server.
 */

import type { WelcomeMessage } from '@tickmesh/shared/internal'
import { packToClient } from '../connection/player-connection.ts'
import type { FeatureRegistry } from '../extension/feature-registry.ts'
import type { Match } from '../match/match.ts'
import { inputWaitMsOf, type RoomOptions } from '../match/room-options.ts'
import type { RoomTickClock } from '../match/room-tick-clock.ts'
import type { AttributeBroadcast } from '../players/attribute-broadcast.ts'
import type { GracePeriods } from '../players/grace-periods.ts'
import type { ServerPlayer } from '../players/player.ts'
import { AdminAnnouncement } from './admin-announcement.ts'
import type { TickBatching } from './tick-batching.ts'
import { welcomeOf } from './welcome.ts'

interface Reconnect {
  /** How many of the game's messages the client has received. */
  readonly heard: number | undefined
  /** True if the client keeps its resume token. It then gets the welcome without waiting for the standbys. */
  readonly keepsToken: boolean
}

export interface NotifierParts {
  readonly match: Match
  readonly time: RoomTickClock
  readonly players: readonly ServerPlayer[]
  readonly changes: AttributeBroadcast
  readonly features: FeatureRegistry
  readonly graces: GracePeriods
  readonly batching?: TickBatching
  readonly hasInterest?: boolean
}

const PAUSED = { t: 'notice', kind: 'paused', message: 'The match is paused.' }

export class RoomNotifier {
  /** Attributes, joins and leaves. */
  readonly changes: AttributeBroadcast
  readonly announcement: AdminAnnouncement
  private readonly parts: NotifierParts
  private readonly options: RoomOptions
  /** In how many ms the server stops, if the game has not been told yet. The next tick does that. */
  stopsInMs: number | undefined
  /** Set if the server stops because there is a new version: when it stops, and which players know. */
  newVersion: { readonly stopsAtMs: number; readonly told: WeakSet<ServerPlayer> } | undefined
  /** Address of the shard to which the room is about to move; empty if it stays here. */
  migrationUrl = ''
  /** The notice by which clients are paused, while they are. */
  private pause: object | undefined

  constructor(parts: NotifierParts, options: RoomOptions) {
    this.changes = parts.changes
    this.parts = parts
    this.options = options
    this.announcement = new AdminAnnouncement(parts.time, (notice) => this.notify(notice))
  }

  /** The notices that still hold, for a client without a seat that connects now. `isBack`: it has reconnected. */
  standingNotices(isBack: boolean): Uint8Array[] {
    return [
      ...(this.newVersion === undefined ? [] : [packToClient(this.stopping(this.newVersion.stopsAtMs))]),
      ...this.announcement.withWelcome(isBack),
    ]
  }

  /** True from the announcement of a migration or an upgrade on. */
  get isMigrating(): boolean {
    return this.migrationUrl !== '' || this.pause !== undefined
  }

  /** Sends the welcome. `tick` is the next tick. `back` is given if the player has come back to its seat. */
  sendWelcome(player: ServerPlayer, tick: number, back?: Reconnect): void {
    const { match, time } = this.parts
    const { standby } = this.options
    const graceMs = this.parts.graces.of(player.id)
    const urls = standby?.urls ?? []
    const { connection, who, messages } = player
    const { views } = this.changes
    const view = views?.whole(player)
    if (views !== undefined && view === undefined) return
    const roster = this.changes.roster(tick, player)
    const keeps = back?.keepsToken === true
    if (keeps) who.pass?.keepSecret()
    const maxInputWaitMs = inputWaitMsOf(match.game, this.options)
    const { isDirectBot, lacksWebRtc, guest, beatMs } = connection.client
    connection.client.hasStandbys = urls.length > 0
    // Even without a grace period, a client needs a token to switch its transport.
    const needsToken = !isDirectBot || graceMs > 0 || this.options.restartMs !== undefined
    const resume = needsToken && !keeps ? (who.pass?.nextSecret() ?? '') : ''
    const welcome: WelcomeMessage = {
      ...welcomeOf(this.options, match.sim.world, player, {
        attributes: match.attributes.known,
        tick,
        tickZeroMs: time.tickZeroMs,
        // A client assumes that this time lies midway between its hello and the welcome. A batch must not shift that.
        nowMs: time.shared(time.nowMs() - (match.inTick ? time.batchWaitMs(tick) / 2 : 0)),
      }),
      ...roster.first,
      resume,
      ...(guest !== undefined && { guest }),
      ...(connection.link.ordered && { holdsInputs: true }),
      ...(maxInputWaitMs > 0 && { maxInputWaitMs }),
      ...(this.parts.hasInterest && match.game.predict !== 'own' && { hidesInputs: true }),
      ...(view && { sendsView: true }),
      ...(beatMs !== undefined && { beatMs }),
      ...(lacksWebRtc && { lacksWebRtc }),
      ...(resume === '' && !keeps ? {} : { graceMs }),
      ...(urls.length === 0 ? {} : { standby: urls }),
      // `heard` is how many of the client's messages have arrived. The client sends only later ones again.
      ...(back && {
        resumed: true,
        heard: messages.applied + messages.waiting,
        said: connection.messages.settled(back.heard),
      }),
    }
    const moving = this.migrationUrl === '' ? [] : [packToClient({ t: 'moving', url: this.migrationUrl })]
    const notice = this.pause ?? (time.state === 'paused' ? PAUSED : undefined)
    const pause = notice === undefined ? [] : [packToClient(notice)]
    const announced = this.announcement.withWelcome(back !== undefined)
    connection.sendWelcome(
      packToClient(welcome),
      [...roster.more, ...(view ? [view] : []), ...moving, ...pause, ...this.newVersionFor(player), ...announced],
      back?.heard,
      keeps,
    )
  }

  standbyChanged(): void {
    const urls = this.options.standby?.urls ?? []
    for (const { connection } of this.parts.players) connection.client.hasStandbys = urls.length > 0
    this.notify({ t: 'standby', urls })
  }

  /** Tells a client how long it may try to reconnect from now on. One without a welcome learns it there. */
  graceChanged({ id, connection }: ServerPlayer): void {
    if (connection.welcome === 'missing') return
    const { options, parts } = this
    connection.send(packToClient({ t: 'standby', urls: options.standby?.urls ?? [], graceMs: parts.graces.of(id) }))
  }

  /** Tells players to connect to the room's next shard. An empty `url`: the room stays here after all. */
  announceMove(url: string): void {
    this.parts.time.handle.wake()
    this.migrationUrl = url
    this.parts.batching?.moves(url !== '', this.parts.match.tick)
    this.broadcast({ t: 'moving', url })
  }

  /** Call this when a migration has failed. Players are not told, because they have to connect again. */
  migrationFailed(): void {
    this.migrationUrl = ''
    this.parts.batching?.moves(false, this.parts.match.tick)
  }

  /**
   * Sends a notice about the server, not the match, so spectators get it without their delay. `withSchedule`: ticks are
   * due at other times than before.
   */
  notify(notice: object, withSchedule = false): void {
    const tickZeroMs = withSchedule ? this.parts.time.tickZeroMs : undefined
    this.broadcast({ ...notice, ...(tickZeroMs === undefined ? {} : { epochMs: tickZeroMs }) })
    this.parts.features.emit('notified', notice, tickZeroMs)
  }

  /**
   * Asks clients to make no more inputs, and to confirm that. Also clients that come before `resumeClients`. Spectators watch
   * on.
   */
  pauseClients(message: string): void {
    this.pause = { t: 'notice', kind: 'paused', message, confirm: true }
    this.broadcast(this.pause)
  }

  resumeClients(): void {
    this.pause = undefined
    this.broadcast({ t: 'notice', kind: 'resumed' })
  }

  /** Tells players and spectators that the server stops within `ms`. Players who are away learn it when they are back. */
  serverStops(ms: number): void {
    this.parts.time.handle.wake()
    this.stopsInMs = ms
    const bytes = packToClient({ t: 'notice', kind: 'stopping', ms })
    for (const { connection } of this.parts.players)
      connection.isOpen ? connection.sendNow(bytes) : connection.sendLater(bytes)
    this.parts.features.emit('broadcast', bytes, undefined, false)
  }

  /** Like `serverStops`, for a match that plays on while there is a new version. Players who come later learn it, too. */
  versionEnds(stopsAtMs: number): void {
    this.parts.time.handle.wake()
    this.newVersion = { stopsAtMs, told: new WeakSet() }
    const notice = this.stopping(stopsAtMs)
    this.stopsInMs = notice.ms
    for (const player of this.parts.players) {
      if (!player.seated || !player.connection.isOpen) continue
      for (const bytes of this.newVersionFor(player)) player.connection.sendNow(bytes)
    }
    this.parts.features.emit('notified', notice)
  }

  /** Returns the notice about a new version, unless there is none, or the player has got it. */
  private newVersionFor(player: ServerPlayer): Uint8Array[] {
    const { newVersion } = this
    if (newVersion === undefined || newVersion.told.has(player)) return []
    newVersion.told.add(player)
    return [packToClient(this.stopping(newVersion.stopsAtMs))]
  }

  private stopping(atMs: number) {
    const ms = Math.max(0, Math.round(atMs - this.parts.time.nowMs()))
    return { t: 'notice', kind: 'stopping', ms, newVersion: true }
  }

  private broadcast(message: object): void {
    const bytes = packToClient(message)
    for (const { seated, connection } of this.parts.players) if (seated) connection.sendNow(bytes)
  }
}
