/** What a player taps while the connection stands still must not happen seconds later, when its tick is final. */
import { defineGame, fixed, type Game, press } from '@tickmesh/shared'
import type { Link, ShapeOf } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import { Lab, type Path } from '../../bench/src/lab/lab.ts'
import { FrozenLink } from './frozen-link.ts'
import { LateServer } from './late-server.ts'

const game = defineGame({
  id: 'shouts',
  input: { shout: press() },
  entities: {
    mouth: {
      max: 4,
      fields: { x: fixed(0, 100, 1 / 256) },
      step(_mouth, input, ctx) {
        if (input.shout > 0) ctx.command('shouted', { times: input.shout })
      },
    },
  },
  commands: { shouted: { times: fixed(0, 100, 1) } },
})
type Shouts = ShapeOf<typeof game>

const ORDERED: Path = { rttMs: 60, jitterMs: 5, ordered: true }

async function tunnel(silentMs: number, tapEveryMs: number, isCut: boolean, clientStallMs = 0, maxInputWaitMs = 2_000) {
  const client = new LateServer()
  let shouts = 0
  const lab = new Lab<Shouts>({
    game: game as Game<Shouts>,
    seed: 3,
    maxInputWaitMs,
    rules: {
      onJoin: (room, { seat }) => void room.spawn('mouth', { owner: seat }),
      commands: {
        shouted: (_room, { times }) => {
          shouts += times
        },
      },
    },
  })
  const ends: FrozenLink[] = []
  const tap = (link: Link): Link => {
    const end = new FrozenLink(false)
    ends.push(end)
    return end.tap(link)
  }
  let taps = 0
  let isOver = false
  const room = await lab.join({
    path: ORDERED,
    silenceMs: isCut ? 1_000 : 60_000,
    redials: () => (isOver ? ORDERED : undefined),
    tapClient: tap,
    tapServer: tap,
    tapTimer: client.tapTimer,
  })
  const run = async (ms: number, tapMs = Number.POSITIVE_INFINITY) => {
    for (let at = 0; at < ms; at += 10) {
      if (at > 0 && at % tapMs === 0) {
        room.press('shout')
        taps++
      }
      await lab.run(10)
    }
  }
  await run(2_000)
  for (const end of ends) end.freeze()
  await run(silentMs, tapEveryMs)
  if (clientStallMs > 0) await client.standsStill(() => lab.run(clientStallMs))
  isOver = true
  if (!isCut) for (const end of ends) end.thaw()
  const inTime = shouts
  await run(8_000)
  const late = shouts - inTime
  room.press('shout')
  await run(500)
  const { refusedPresses, droppedPresses } = room.stats
  return { late, afterwards: shouts - inTime - late, lost: taps + 1 - shouts, refusedPresses, droppedPresses }
}

describe.each([
  ['stands still', false],
  ['is replaced', true],
])('a player who taps while the connection %s', (_what, isCut) => {
  it.each([3_000, 10_000])('for %i ms shouts nothing late, and at once afterwards', async (silentMs) => {
    const { late, afterwards, lost, refusedPresses, droppedPresses } = await tunnel(silentMs, 400, isCut)
    // The last tap may be less than half a second old.
    expect(late).toBeLessThanOrEqual(1)
    expect(afterwards).toBe(1)
    expect(refusedPresses + droppedPresses).toBe(lost)
  })

  it.each([
    [1_300, 0],
    [3_000, 2_000],
  ])('for %i ms shouts nothing late either if its client then stalls (wait: %i ms)', async (silentMs, waitMs) => {
    const { late, lost, refusedPresses, droppedPresses } = await tunnel(silentMs, 400, isCut, 600, waitMs)
    expect(late).toBeLessThanOrEqual(1)
    expect(refusedPresses + droppedPresses).toBe(lost)
  })
})
