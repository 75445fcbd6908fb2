/**
 * Rooms that have ended, but whose effects or `async` functions still run, for example to save scores. A server that
 * stops waits for them, because its process often exits right after that. Effects of ended rooms have a common bound
 * until they succeed, or the outbox has them.
 */

import { NetError } from '@tickmesh/shared'
import type { Log } from '../log/log-line.ts'
import type { SideEffectQueue } from '../room/effects/side-effect-queue.ts'
import type { RoomEnding } from '../room/lifecycle/room-ending.ts'
import type { TickTimer } from '../tick/tick-timer.ts'
import { UPDATING } from './quiesce-rooms.ts'

type EndedEffects = Pick<SideEffectQueue, 'size' | 'limits' | 'hurry' | 'leave'>

interface UnfinishedRoom {
  readonly id: string
  readonly effects: EndedEffects
  readonly ending?: RoomEnding | undefined
  /** Undefined once all `async` functions are done, or have taken too long. */
  hooks: { readonly running: number } | undefined
  readonly hooksUntilMs: number
}

/** A stopping server waits this long, and for effects often longer. */
export const MIN_WAIT_MS = 4_000
const POLL_EVERY_MS = 20
const HURRY_EVERY_MS = 1_000
/** After this time, `async` functions of an ended room are not waited for any more. */
const MAX_HOOKS_MS = 70_000
/** For all ended rooms together. Above it, no room opens. */
const MAX_EFFECTS = 16_384
const MAX_EFFECT_BYTES = 67_108_864
/** An ended room stays in memory until its copies have its end, which a hung disk delays without limit. */
const MAX_UNCOMMITTED = 256
/** Such a room also stays in memory while only standbys protect its effects. Above this, the oldest loses them. */
const MAX_ON_STANDBYS = 256
/** How many rooms the log names. */
const MAX_NAMED = 10

export class ClosingRooms {
  /** The rooms that ended first come first. */
  private readonly rooms = new Set<UnfinishedRoom>()
  private readonly timer: TickTimer
  private readonly log: Log
  private isBacklogged = false

  constructor(timer: TickTimer, log: Log) {
    this.timer = timer
    this.log = log
  }

  add({ id, hooks, effects, ending }: Omit<UnfinishedRoom, 'hooksUntilMs'>): void {
    this.rooms.add({ id, effects, ending, hooks, hooksUntilMs: this.timer.nowMs() + MAX_HOOKS_MS })
    this.forgetFinished()
    const onStandbys = [...this.rooms].filter((room) => room.ending?.needsStandbys)
    for (const room of onStandbys.slice(0, -MAX_ON_STANDBYS))
      room.ending?.release(`they keep ${MAX_ON_STANDBYS} newer ones`)
  }

  get isEmpty(): boolean {
    this.forgetFinished()
    return this.rooms.size === 0
  }

  /** Call this before a room opens. Throws NOT_READY. */
  refuseIfBacklogged(): void {
    const wasBacklogged = this.isBacklogged
    this.isBacklogged = this.isOverBounds
    if (this.isBacklogged && !wasBacklogged) {
      const message = `no new room opens, because ended matches have more than ${MAX_EFFECTS} pending effects, or ${MAX_EFFECT_BYTES / 2 ** 20} MiB of their data. Look for "effect-failed" and "database-away" in the log, and fix the cause.`
      this.log({ level: 'error', event: 'effects-backlog', message })
    }
    if (this.isBacklogged)
      throw new NetError('NOT_READY', 'too many effects of ended matches are pending.', 'Try again in a minute.')
    if (this.rooms.size < MAX_UNCOMMITTED) return
    const { length } = [...this.rooms].filter(({ ending }) => ending?.state === 'committing')
    if (length >= MAX_UNCOMMITTED)
      throw new NetError('NOT_READY', `${length} ended matches wait to be stored.`, 'Try again in a minute.')
  }

  /** Call this when a player wants to join a room that has ended. In a cluster, its effects may still occupy the id. */
  makeWay(id: string): void {
    for (const room of this.rooms) if (room.id === id) room.ending?.makeWay()
  }

  /** Resolves when all of them are done, at the latest after 4 s. Effects may take `effectsMs`, if that is longer. */
  async finished(effectsMs = 0): Promise<void> {
    const { timer, rooms } = this
    const fromMs = timer.nowMs()
    let hurryMs = fromMs
    for (;;) {
      this.forgetFinished()
      if (rooms.size === 0) return
      const nowMs = timer.nowMs()
      const hasEffects = [...rooms].some(({ effects }) => effects.size > 0)
      if (nowMs - fromMs >= Math.max(MIN_WAIT_MS, hasEffects ? effectsMs : 0)) return this.report()
      if (nowMs >= hurryMs) {
        for (const { effects } of rooms) effects.hurry()
        hurryMs = nowMs + HURRY_EVERY_MS
      }
      await new Promise<void>((resolve) => timer.wakeAt(nowMs + POLL_EVERY_MS, resolve))
    }
  }

  private forgetFinished(): void {
    const nowMs = this.timer.nowMs()
    for (const room of this.rooms) {
      if (room.hooks?.running === 0 || nowMs >= room.hooksUntilMs) room.hooks = undefined
      const isOver = room.ending === undefined || room.ending.state === 'over'
      if (room.hooks === undefined && room.effects.size === 0 && isOver) this.rooms.delete(room)
    }
  }

  private get isOverBounds(): boolean {
    const rooms = [...this.rooms]
    const count = rooms.reduce((all, { effects }) => all + effects.size, 0)
    return count > MAX_EFFECTS || rooms.reduce((all, { effects }) => all + effects.limits.bytes, 0) > MAX_EFFECT_BYTES
  }

  private report(): void {
    const waiting = [...this.rooms].filter(({ hooks }) => hooks !== undefined)
    for (const { effects, ending } of this.rooms) {
      if (ending === undefined) effects.leave()
      else ending.stop(UPDATING)
    }
    if (waiting.length === 0) return
    const names = waiting.slice(0, MAX_NAMED).map(({ id }) => id)
    const message = `the server stops, but async functions of the rules still run for ${waiting.length} rooms, such as ${names.join(', ')}. What they have not saved yet may be lost. Save by room.effect, and give what they wait for a time limit below ${MIN_WAIT_MS / 1000} s.`
    this.log({ level: 'error', event: 'work-unfinished', message })
  }
}
