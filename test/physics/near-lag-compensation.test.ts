/** Tests that with `predict: 'near'`, `ctx.seenBy` gives the bodies where the shooter's screen showed them. */
import { openJournal, Replay } from '@tickmesh/shared'
import { describe, expect, it } from 'vitest'
import { percentile } from '../../bench/src/figures.ts'
import { RADIUS, type Spot, YardMatch } from './near-game.ts'

interface Miss {
  /** From the shooter to the ball, and from the ball on the screen to the one that the shot was judged by, in cm. */
  readonly range: number
  readonly error: number
}

/** Balls pass the shooter at 4 m/s, at several distances, while it shoots ten times a second. */
async function shoot(
  ...options: [ConstructorParameters<typeof YardMatch>[1]?, ConstructorParameters<typeof YardMatch>[2]?]
) {
  const judged: Spot[][] = []
  const drawn: (readonly Spot[])[] = []
  const match = new YardMatch(
    (_seat, balls, predicting) => {
      if (!predicting) judged.push(balls)
    },
    ...options,
  )
  const { room, frames } = await match.join({ x: 0, y: 0 })
  await match.onServer((server) => {
    for (const [n, y] of [34, -90, 160, -250].entries()) server.spawn('ball', { x: -900 - 500 * n, y, vx: 400 })
  })
  await match.lab.run(500)
  for (let shot = 0; shot < 80; shot++) {
    drawn.push(frames.at(-1)?.balls ?? [])
    room.press('shoot')
    await match.lab.run(105)
  }
  await match.lab.run(500)
  expect(judged).toHaveLength(drawn.length)
  const misses = drawn.flatMap((balls, shot) =>
    balls.map(({ id, x, y }): Miss => {
      const ball = judged[shot]?.find((other) => other.id === id)
      return { range: Math.hypot(x, y), error: Math.hypot((ball?.x ?? 1e6) - x, (ball?.y ?? 1e6) - y) }
    }),
  )
  const errors = (from: number, to: number) =>
    misses.filter(({ range }) => range >= from && range < to).map(({ error }) => error)
  return { match, errors }
}

describe("ctx.seenBy with predict: 'near'", () => {
  it.each([
    ['', {}],
    [', also with interest management', { interest: { grid: { around: ['player'], radius: 1_000 } } }],
  ] as const)('gives distant bodies exactly as drawn, and nearer ones within their radius%s', async (_, rules) => {
    const { errors } = await shoot(rules)
    expect(errors(500, 950).length).toBeGreaterThan(30)
    expect(percentile(errors(500, 950), 0.8)).toBe(0)
    expect(Math.max(...errors(500, 950))).toBeLessThan(1)
    expect(errors(0, 500).length).toBeGreaterThan(30)
    // From the past to the present, these balls move by about a metre.
    expect(percentile(errors(0, 500), 0.95)).toBeLessThan(RADIUS.ball)
  })

  it('gives the same in a replay', { tags: ['long'] }, async () => {
    const chunks: Uint8Array[] = []
    const sink = { write: (bytes: Uint8Array) => void chunks.push(bytes.slice()), end() {} }
    const { match } = await shoot({}, { record: () => ({ sink, startedAt: 'a test' }) })
    const seen = await match.onServer(({ world }) => world.player.at(0).seen)
    match.lab.host.close()
    const replay = new Replay(openJournal(Buffer.concat(chunks), match.game))
    // A replay throws if the hash of a tick differs.
    while (replay.step());
    expect(replay.tick).toBeGreaterThan(600)
    expect(seen).toBeGreaterThan(0)
    expect(replay.world.byName.player?.at(0)).toMatchObject({ seen })
  })
})
