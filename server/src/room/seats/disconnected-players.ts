/**
 * Players who have lost their connection while their seat is kept. The game's server code learns at the beginning of the
 * next tick who has gone and who is back.
 */
import type { CloseReason } from '@tickmesh/shared'
import type { ServerPlayer } from '../players/player.ts'
import type { HookRunner } from '../rules/hook-runner.ts'

export interface Disconnection {
  readonly reason: CloseReason
  /** Until when the seat is kept, on the room's clock. */
  untilMs: number
  /** The first tick without the player. Unlike a time, a tick needs no correction after a pause or on another shard. */
  readonly sinceTick: number
}

/** A player has lost or made a connection since the last tick. */
interface Change {
  /** True if the player was connected when the game's server code last heard about it. */
  readonly wasConnected: boolean
  lost: CloseReason
}

export class DisconnectedPlayers {
  private readonly disconnections = new Map<ServerPlayer, Disconnection>()
  private readonly changes = new Map<ServerPlayer, Change>()
  private readonly hookRunner: HookRunner
  private readonly clock: { nowMs(): number }

  constructor(hookRunner: HookRunner, clock: { nowMs(): number }) {
    this.hookRunner = hookRunner
    this.clock = clock
  }

  get count(): number {
    return this.disconnections.size
  }

  /** True if the game's server code has yet to hear of a lost or new connection. */
  get hasChanges(): boolean {
    return this.changes.size > 0
  }

  of(player: ServerPlayer): Disconnection | undefined {
    return this.disconnections.get(player)
  }

  restore(player: ServerPlayer, disconnection: Disconnection): void {
    player.away = true
    this.disconnections.set(player, disconnection)
  }

  begin(player: ServerPlayer, reason: CloseReason, graceMs: number, sinceTick: number): void {
    this.restore(player, { reason, untilMs: this.clock.nowMs() + graceMs, sinceTick })
    this.lostLink(player, reason)
  }

  /** Call this also for a player whose new connection has replaced the old one. */
  lostLink(player: ServerPlayer, reason: CloseReason): void {
    const known = this.changes.get(player)
    if (known === undefined) this.changes.set(player, { wasConnected: true, lost: reason })
    else known.lost = reason
  }

  /** Call this when a player is back. */
  end(player: ServerPlayer): void {
    const disconnection = this.disconnections.get(player)
    this.disconnections.delete(player)
    player.awayTicks = 0
    if (disconnection !== undefined && !this.changes.has(player))
      this.changes.set(player, { wasConnected: false, lost: disconnection.reason })
  }

  forget(player: ServerPlayer): void {
    this.disconnections.delete(player)
    this.changes.delete(player)
    player.awayTicks = 0
  }

  /** Call this before the game's server code runs in `tick`. */
  updateAwayTicks(tick: number): void {
    for (const [player, { sinceTick }] of this.disconnections) player.awayTicks = Math.max(0, tick - sinceTick)
  }

  /** Keeps all seats `ms` longer. Call this when the room has stood still for `ms`, which is no part of the grace time. */
  extendGrace(ms: number): void {
    for (const disconnection of this.disconnections.values()) disconnection.untilMs += ms
  }

  /** Removes and returns the players whose grace time is over, or that the rules have removed. The earliest end comes first. */
  takeExpired(): readonly (readonly [ServerPlayer, CloseReason])[] {
    const nowMs = this.clock.nowMs()
    const expired: (readonly [ServerPlayer, CloseReason])[] = []
    for (const [player, { untilMs, reason }] of this.disconnections) {
      const { endReason } = player.connection
      if (nowMs >= untilMs || endReason !== undefined) expired.push([player, endReason ?? reason])
    }
    if (expired.length > 0) this.take(expired)
    return expired
  }

  private take(expired: (readonly [ServerPlayer, CloseReason])[]): void {
    const nowMs = this.clock.nowMs()
    const endMs = (player: ServerPlayer) => Math.min(nowMs, this.of(player)?.untilMs ?? nowMs)
    expired.sort(([a], [b]) => endMs(a) - endMs(b))
    for (const [player] of expired) this.disconnections.delete(player)
  }

  /** Tells the game's server code who has lost its connection or is back since the last tick. */
  report(): void {
    if (this.changes.size === 0) return
    const changes = [...this.changes]
    this.changes.clear()
    for (const [player, change] of changes) {
      if (player.seated && player.leaveReason === undefined) this.callHooks(player, change)
    }
  }

  // A function of its own: with its closures, `report` would allocate memory in every tick.
  private callHooks(player: ServerPlayer, { wasConnected, lost }: Change): void {
    const { hookRunner } = this
    const isLost = () =>
      hookRunner.call('onDisconnect', player, (rules, room) => rules.onDisconnect?.(room, player.forRules, lost))
    const isBack = () =>
      hookRunner.call('onReconnect', player, (rules, room) => rules.onReconnect?.(room, player.forRules))
    if (wasConnected) isLost()
    if (!player.away) isBack()
    if (!wasConnected && player.away) {
      isBack()
      isLost()
    }
  }
}
