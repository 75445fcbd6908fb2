/** Finds out what keeps a room from going idle while its players do nothing. */
import { whyNotIdle } from '@tickmesh/shared/internal'
import type { Problem } from './problem.ts'
import { type RunningRoom, type ScratchRoomOptions, ThrowawayMatch } from './throwaway-match.ts'

/** Players rest after a little more than two seconds, and bodies need some time to come to rest. */
const WAIT_SECONDS = 5

export async function findIdleBlockers(options: ScratchRoomOptions): Promise<Problem | undefined> {
  const side = new ThrowawayMatch(options)
  try {
    await side.join('Player', false)
    await side.run(WAIT_SECONDS, 0)
    const { room } = side
    if (room === undefined || options.rules.rests === false || room.seats.players.length === 0) return undefined
    const reader = trackReader(room)
    await side.run(1 / options.game.tickRate, 0)
    const { awakeBecause: reason } = room.lifecycle.idle
    // A timer may just have woken the player.
    if (reason === '' || reason.startsWith('a player')) return undefined
    const { because, remedy } = whyNotIdle(reason, room.match)
    return {
      level: 'note',
      code: 'STAYS_AWAKE',
      where: reason.startsWith('a step')
        ? (reader.where ?? 'step')
        : reason.includes('onTick')
          ? 'rules.onTick'
          : 'match',
      message: `A room whose player did nothing for ${WAIT_SECONDS} s does not rest, because ${because}.`,
      remedy,
    }
  } finally {
    side.close()
  }
}

/** Notes whose step has last read something that differs from tick to tick. */
function trackReader({ match: { sim } }: RunningRoom): { where?: string } {
  const reader: { where?: string } = {}
  sim.context.onUnsteady = () => {
    const type = sim.world.find(sim.context.entityId)?.type
    if (type !== undefined) reader.where = `entities.${type}.step`
  }
  return reader
}
