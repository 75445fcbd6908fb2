/**
 * Its step computes with copies of an entity, of flags and of an input. In the release a45cb8e these had no fields. That
 * release has recorded the file beside this one with `recordCopies`, so this game must not change.
 */
import { defineGame, flags, int, stick } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'

export const game = defineGame({
  id: 'copies',
  input: { move: stick() },
  entities: {
    rock: {
      fields: { size: int(0, 9), marks: flags('wet'), copiedSize: int(0, 9), copiedWet: int(0, 1), copiedX: int(0, 1) },
      step(rock, input) {
        rock.copiedSize = { ...rock }.size ?? 0
        rock.copiedWet = { ...rock.marks }.wet ? 1 : 0
        rock.copiedX = ({ ...input.move }.x ?? 0) > 0 ? 1 : 0
      },
    },
  },
})

export async function recordCopies(): Promise<Uint8Array> {
  const match = testMatch(
    game,
    { onJoin: (room, { seat }) => void room.spawn('rock', { owner: seat, size: 7, marks: { wet: true } }) },
    { record: true },
  )
  await match.join({ sample: () => ({ move: { x: 1, y: 0 } }) })
  await match.run(500)
  return match.recording()
}
