/** A spectator watches with a delay, and gets a numbered broadcast for each press. */
import type { MakeFeature } from '../feature.ts'
import { isSmooth } from '../feature-context.ts'
import { TICK_RATE } from '../schema.ts'

export const DELAY_MS = 1_000

export const spectators: MakeFeature = (stage) => {
  /** When each tick of each room has run. */
  const ranMs = new Map<string, number>()
  return {
    ticked: ({ id, match }) => void ranMs.set(`${id} ${match.tick}`, stage.time.now()),
    host: () => ({ spectators: {} }),
    rules: () => ({ commands: { pressed: (room) => room.broadcast('news', { number: room.attributes.presses }) } }),
    play(page) {
      let last: number | undefined
      page.room.onMessage('news', ({ number }) => {
        // After a failure, a spectator misses what was within its delay. After a rollback, it has missed the other version.
        const mayMiss = page.isSpectator && (!isSmooth(stage, page) || (page.match?.continued.upgrade ?? 0) > 1)
        if (last !== undefined && !page.counts.wasSetBack && (mayMiss ? number <= last : number !== last + 1))
          page.accuse('broadcast missed or repeated', `${number} after ${last}`)
        last = number
      })
    },
    checkWorld(_world, page) {
      const { match, room, isSpectator } = page ?? {}
      if (isSpectator !== true || room === undefined || match === undefined || match.over !== undefined) return []
      const owner = stage.roomOf(room.id)
      // Only the owner that is still running knows the newest tick.
      if (owner === undefined || stage.matches.of(room.id) !== match || !stage.isGentle || stage.has('versions'))
        return []
      const { serverTick } = room.stats
      // The delay is measured in time, because a suspended room does not tick. For ticks that an idle room skipped, it is estimated.
      const seenMs = ranMs.get(`${room.id} ${serverTick}`)
      const lateMs = seenMs === undefined ? ((owner.tick - serverTick) * 1_000) / TICK_RATE : stage.time.now() - seenMs
      // After a move, the old shard plays on for spectators while the new one waits for its players.
      return lateMs < DELAY_MS / 2 ? [`it watches only ${lateMs} ms late`] : []
    },
  }
}
