import type { ShapeOf } from '@tickmesh/shared/internal'
import { defineGame, defineRules, int, press } from 'tickmesh'
import { expect, it } from 'vitest'
import { Lab } from '../src/lab/lab.ts'
import { countInputs } from '../src/players/lost-inputs.ts'
import { Player } from '../src/players/player.ts'
import { accountOf } from '../src/shards/match-players.ts'

const game = defineGame({
  id: 'taps',
  input: { tap: press() },
  entities: {
    walker: {
      fields: { taps: int(0, 99) },
      step(walker, { tap }) {
        walker.taps += tap
      },
    },
  },
})
const rules = defineRules(game, { onJoin: (room, { seat }) => void room.spawn('walker', { owner: seat }) })

it('a press that the client dropped counts as lost', async () => {
  const lab = new Lab({ game, rules, seed: 1 })
  const room = await lab.join({ path: { rttMs: 20, jitterMs: 0, ordered: true } })
  const player = new Player<ShapeOf<typeof game>>()
  player.takeSeat(room)
  await lab.run(1_000)
  // A tick takes eight presses of one button.
  for (let n = 0; n < 11; n++) room.press('tap', player.press())
  await lab.run(500)

  const applied = room.debug.server.walker.ownedBy(room.seat)?.taps ?? 0
  expect(countInputs(player.presses, applied)).toMatchObject({ made: 11, lost: 3, dropped: 3, unexplained: 0 })
})

it('a dropped press does not hide one that was applied twice', () => {
  expect(countInputs({ made: 10, dropped: 1, refused: 0 }, 10).twice).toBe(1)
})

const bot = { room: 'den', seat: 1, presses: { made: 20, dropped: 3, refused: 2 }, messages: 5 }

it('the cluster benches count dropped, refused and vanished inputs as lost', () => {
  const account = accountOf([bot], [{ room: 'den', seat: 1, presses: 17, messages: 4 }])
  expect(account).toMatchObject({ presses: 20, inputsLost: 6, inputsUnexplained: 1, inputsTwice: 0 })
})

it('a player without a seat has lost all inputs', () => {
  expect(accountOf([bot], [])).toMatchObject({ unseated: 1, inputsLost: 25 })
})
