/** A named timer beats, and each beat starts the next. Each must come once, in its tick, and defuse a bomb. */
import type { MakeFeature } from '../feature.ts'
import { TICK_RATE } from '../schema.ts'
import { isHushed } from './saved-seats.ts'

const BEAT_MS = { usual: 450, calm: 7_450 }

export const timers: MakeFeature = (stage) => {
  const beatMs = BEAT_MS[stage.has('rest') ? 'calm' : 'usual']
  const beatTicks = (beatMs * TICK_RATE) / 1_000
  return {
    rules: () => ({
      onCreate(room) {
        for (const table of room.world.table) table.beatTick = room.tick
        room.schedule('beat', beatMs)
      },
      onRestore(room) {
        // The beat of a world with saved seats is overdue after a sleep, and runs in this tick.
        if (!stage.matches.isWaking(room.id)) return
        for (const table of room.world.table) table.beatTick = Math.max(table.beatTick, room.tick - beatTicks)
      },
      timers: {
        bomb: ({ id }, beat) => stage.accuse('stopped timer ran', `${id}: the bomb of beat ${beat}`),
        beat(room) {
          for (const table of room.world.table) {
            if (table.beats > 0 && room.tick - table.beatTick !== beatTicks)
              stage.accuse('timer in the wrong tick', `${room.id}: tick ${room.tick}, after ${table.beatTick}`)
            room.unschedule('bomb', table.beats)
            table.beats += 1
            room.schedule('bomb', 1.5 * beatMs, table.beats)
            table.beatTick = room.tick
          }
          room.schedule('beat', beatMs)
        },
      },
    }),
    whatIsWrong: () =>
      stage.running().flatMap(({ id, tick, world }) => {
        const beatTick = world.table.at(0)?.beatTick ?? 0
        return !isHushed(stage) && tick - beatTick > beatTicks + 1
          ? `the timer of ${id} stopped at tick ${beatTick} of ${tick}`
          : []
      }),
  }
}
