/**
 * One player runs, jumps and crouches at random in a room with obstacles, a lift and a shuttle, and its page counts the
 * corrections. It begins on the lift. The method of the random walks stands in random-walks.ts.
 */
import { SeededRandom } from '@tickmesh/shared'
import { playground } from '../../../shared/test/mesh/shapes.ts'
import { pathOf } from '../../../tickmesh/src/traces/network-conditions.ts'
import { Lab } from '../lab/lab.ts'
import { DISPLAYS_HZ, type FightRow, type FightSettings, ROUND_TRIPS_MS } from './fight-row.ts'
import { countFailedWalks } from './random-walks.ts'
import { walkingGame } from './walking-game.ts'

/** The page needs this long to find its lead. The player stands meanwhile. */
const WARM_UP_MS = 3_000

export async function walkAlone(rttMs: number, displayHz: number, seconds: number, seed: number) {
  const random = new SeededRandom(seed)
  const lab = new Lab({
    game: walkingGame,
    rules: {
      onCreate: (room) => room.setLevel(playground(random)),
      onJoin: (room, { seat }) => void room.spawn('player', { owner: seat, x: -6, y: 5, z: -6 }),
    },
    seed,
    development: false,
  })
  let held = { move: { x: 0, y: 0 }, yaw: 0, crouch: false }
  const path = pathOf({ link: 'ordered', rttMs, jitterMs: 0, lossPct: 0 }, 'uniform')
  const room = await lab.join({ path, displayHz, sample: () => held })
  let metres = 0
  room.onFrame((view) => {
    const me = view.player.ownedBy(room.seat)
    if (me !== undefined) metres += Math.hypot(me.vx, me.vz) / displayHz
  })
  await lab.run(WARM_UP_MS)
  const before = room.stats.corrections
  for (let turn = 0; turn < 2 * seconds; turn++) {
    held = { move: { x: 0, y: -1 }, yaw: 7 * random.next(), crouch: random.next() < 0.2 }
    if (random.next() < 0.4) room.press('jump')
    await lab.run(500)
  }
  return { corrections: room.stats.corrections - before + room.stats.checkFailures, metres }
}

export async function measure({ seed, isQuick }: FightSettings): Promise<FightRow[]> {
  const [seconds, walks] = isQuick ? [2, 100] : [60, 10_000]
  let [corrections, metres] = [0, 0]
  for (const rttMs of ROUND_TRIPS_MS)
    for (const displayHz of DISPLAYS_HZ) {
      const result = await walkAlone(rttMs, displayHz, seconds, seed + rttMs + displayHz)
      corrections += result.corrections
      metres += result.metres
    }
  return [
    {
      what: 'corrections while walking alone, of metres',
      value: corrections,
      unit: '',
      atMost: 0,
      of: Math.round(metres),
    },
    {
      what: 'random walks through a wall or floor',
      value: countFailedWalks(walks, seed),
      unit: '',
      atMost: 0,
      of: walks,
    },
  ]
}
