/** Players see entities that live only between two snapshots, such as bullets at close range. */
import type { Rules } from '@tickmesh/server/host'
import { bool, defineGame, fixed, int, press } from '@tickmesh/shared'
import type { ShapeOf } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import { Lab } from '../../bench/src/lab/lab.ts'

const place = { x: fixed(0, 1_000, 1 / 16), y: fixed(0, 1_000, 1 / 16) }
const game = defineGame({
  id: 'brief',
  input: { aim: int(0, 99), fire: press({ ticks: int(1, 9), isSecret: bool() }) },
  entities: {
    hero: {
      fields: place,
      step: (hero, { fire }, ctx) => void (fire && ctx.spawn('bullet', { x: hero.x, ...fire })),
    },
    bullet: {
      fields: { ...place, ticks: int(0, 9), isSecret: bool() },
      step: (bullet, _input, ctx) => void (--bullet.ticks === 0 && ctx.despawn(bullet)),
    },
    card: { fields: { ...place, secret: int(0, 9) } },
  },
})
type Brief = ShapeOf<typeof game>
const SHOTS = 6

/** The shooter and its victim stand together, and a third player far away. */
async function shoot(rules: Partial<Rules<Brief>>, shot: { ticks: number; isSecret: boolean }, ordered = true) {
  const lab = new Lab<Brief>({
    game,
    seed: 1,
    groupsTicks: rules.groupsTicks === true,
    rules: { onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat, x: seat < 3 ? seat : 900 }), ...rules },
  })
  let samples = 0
  const page = { path: { rttMs: 60, ordered }, sample: () => ({ aim: samples++ % 97 }) }
  const [shooter, victim, far] = [await lab.join(page), await lab.join(page), await lab.join(page)]
  const [bullets, secrets] = [new Set<number>(), new Set<number>()]
  victim.onFrame((view) => {
    for (const { id } of view.bullet) bullets.add(id)
    for (const { secret } of view.card) secrets.add(secret)
  })
  await lab.run(rules.groupsTicks ? 1_500 : 300)
  const room = lab.host.runner.roomNamed('main')
  const framesOf = ({ seat }: typeof far) => {
    const sent = room?.seats.players.find((player) => player.seat === seat)?.snapshots.sent
    const tick = room?.match.tick ?? 0
    return (sent?.countBetween(tick - 60, tick + 1) ?? 0) - 20
  }
  for (let n = 0; n < SHOTS; n++) {
    shooter.press('fire', shot)
    await lab.run(7_000 / 60)
  }
  await lab.run(250)
  expect([victim.stats.checkFailures, room?.time.batchTicks]).toEqual([0, rules.groupsTicks ? 3 : 1])
  return { drawn: bullets.size, secrets: [...secrets], moreFrames: framesOf(victim), moreFarFrames: framesOf(far) }
}

const grid = { radius: 50, around: ['hero'] } as const

describe('bullets that live for one tick', () => {
  const shot = { ticks: 1, isSecret: false }

  it.each([{}, { groupsTicks: true }])(
    'are all drawn, for one more snapshot each: %o',
    { tags: ['long'] },
    async (rules) => {
      const { drawn, moreFrames } = await shoot(rules, shot)
      expect(drawn).toBe(SHOTS)
      expect(moreFrames).toBeLessThan(SHOTS)
    },
  )

  it('are all drawn over datagrams', async () => {
    expect((await shoot({}, shot, false)).drawn).toBe(SHOTS)
  })

  it('are all drawn with interest, and cost a player far away nothing', async () => {
    expect(await shoot({ interest: { grid } }, shot)).toMatchObject({ drawn: SHOTS, moreFarFrames: 0 })
  })

  it('cause no snapshot if they are hidden', async () => {
    const visible = (_room: object, _player: unknown, entity: object) => Reflect.get(entity, 'isSecret') !== true
    const seen = await shoot({ interest: { grid, visible } }, { ticks: 1, isSecret: true })
    expect(seen).toMatchObject({ drawn: 0, moreFrames: 0 })
  })

  it('do not show what an entity had in the tick before it became visible', async () => {
    const onTick: Rules<Brief>['onTick'] = (room) => {
      const card = room.world.card.count > 0 ? room.world.card.at(0) : room.spawn('card')
      // The card is shown, without its secret, only in the ticks in which a bullet ends.
      card.secret = room.world.bullet.count > 0 ? 0 : 7
    }
    const visible = (_room: object, _player: unknown, entity: object) => Reflect.get(entity, 'secret') !== 7
    const { drawn, secrets } = await shoot({ onTick, interest: { grid, visible } }, shot)
    expect(drawn).toBe(SHOTS)
    expect(secrets).not.toContain(7)
  })
})

it('bullets that each live until a snapshot cause no further one', async () => {
  expect(await shoot({}, { ticks: 3, isSecret: false })).toMatchObject({ drawn: SHOTS, moreFrames: 0 })
})
