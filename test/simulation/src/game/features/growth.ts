/**
 * Each act in the town writes deeds, until the town is saved in pieces. A full town burns most of them, fits into its row
 * again, and grows anew. The deeds are timers, because those cost no snapshots.
 *
 * After every transaction, the saved town must have exactly the deeds that its attributes name.
 */
import type { Room } from '@tickmesh/server'
import { SeededRandom } from '@tickmesh/shared'
import { TIMERS } from '../../../../../server/src/room/rules/tick-timers.ts'
import { TOWN } from '../../../../restart/coin-game.ts'
import type { MakeFeature } from '../feature.ts'
import type { Sim } from '../schema.ts'

/** One piece holds about 200 deeds. */
const DEEDS = { ofNewTown: 180, perAct: 12, max: 480, afterFire: 180 }
const NEVER_MS = 86_400_000

function deedOf(number: number): string {
  const random = new SeededRandom(number)
  return Array.from({ length: 150 }, () => random.int(36 ** 5, 2 ** 30).toString(36)).join('')
}

export const growth: MakeFeature = (stage) => {
  const { database } = stage
  if (database === undefined) throw new Error('this feature needs a database.')
  const texts: string[] = []
  const deed = (number: number) => (texts[number] ??= deedOf(number))
  const counts = { fires: 0, checkedTowns: 0 }

  database.census.onWorld = ({ match, stateTables }) => {
    const { firstDeed, nextDeed } = match.book.attributes as Record<'firstDeed' | 'nextDeed', number>
    const saved = new Set(stateTables.rowsOf(TIMERS).flatMap(({ name, data }) => (name === 'deed' ? [data] : [])))
    const named = Array.from({ length: nextDeed - firstDeed }, (_, at) => deed(firstDeed + at))
    counts.checkedTowns++
    if (saved.size !== named.length || !named.every((text) => saved.has(text)))
      stage.accuse('saved world has other deeds', `${saved.size}, for those from ${firstDeed} to ${nextDeed}`)
  }

  function write(room: Room<Sim>, count: number): void {
    if (room.id !== TOWN) return
    let { firstDeed, nextDeed } = room.attributes
    for (let n = 0; n < count; n++) room.schedule('deed', NEVER_MS, deed(nextDeed++))
    if (nextDeed - firstDeed > DEEDS.max) {
      counts.fires++
      for (; nextDeed - firstDeed > DEEDS.afterFire; firstDeed++)
        if (!room.unschedule('deed', deed(firstDeed))) stage.accuse('world lost a deed', `number ${firstDeed}`)
    }
    room.setAttributes({ firstDeed, nextDeed })
  }

  return {
    rules: () => ({
      onCreate: (room) => write(room, DEEDS.ofNewTown),
      messages: { act: (room) => write(room, DEEDS.perAct) as never },
      timers: { deed() {} },
    }),
    counts: () => ({ ...counts, ...database.pieceCounts }),
  }
}
