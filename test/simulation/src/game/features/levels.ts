/** Steps read the level, and each upgrade and waking lowers its floor. Pages must have their room's level. */
import { differs, type MakeFeature } from '../feature.ts'
import type { Level } from '../schema.ts'

const TILES = 500

export const lowered = (old: unknown): Level => ({ ...(old as Level), floor: (old as Level).floor - 1 })

export const levels: MakeFeature = (stage) => ({
  steps: {
    hero: {
      step(hero, { fire }, { level: { tiles, floor } }) {
        if (fire > 0) hero.luck = (hero.luck + (tiles[hero.fires % TILES] ?? 0) - floor) % 9_999
      },
    },
  },
  rules: () => ({
    onCreate(room) {
      const tiles = Array.from({ length: TILES }, () => Math.floor(100 * room.random()))
      room.setLevel({ room: room.id, floor: 0, tiles })
    },
    ...(!stage.has('versions') && { upgrade: { level: lowered } }),
  }),
  play({ room, accuse }) {
    if (room.level.room !== room.id) accuse('page has the level of another room', room.level.room)
  },
  whatIsWrong: () =>
    stage
      .pages()
      .flatMap(({ name, room }) => differs(`the level of ${name}`, room.level, stage.roomOf(room.id)?.level)),
})
