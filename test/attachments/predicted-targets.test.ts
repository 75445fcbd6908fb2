/** Shots at a player's own grenades, in the situations that the generated games lack. */
import { FRAME_LAG_KEY, frameLagOf } from '@tickmesh/shared/internal'
import { button, circle, defineGame, fixed, linear, press, watchable } from 'tickmesh'
import { Lab } from 'tickmesh/testing/advanced'
import { expect, it } from 'vitest'

const LONG = { tags: ['long'] }
const place = fixed(-9000, 9000, 1 / 256)
const TICK_MOVE = 5
const xsOf = ({ grenade }) => Object.fromEntries([...grenade].map(({ id, x }) => [id, x]))

const gameOf = (options, judged = []) =>
  defineGame({
    id: 'grenades',
    watch: watchable(),
    input: { fire: press(), beam: button() },
    entities: {
      hero: {
        fields: { x: place, y: place },
        step(hero, { fire, beam }, ctx) {
          const xs = (fire || beam) && xsOf(ctx.seenBy(hero).world)
          if (xs && !ctx.predicting) judged.push({ xs, tick: ctx.tick })
        },
      },
      grenade: { max: 3, fields: { x: place, y: place, vx: place }, motion: linear(['x', 'vx']), hitbox: circle(1) },
    },
    ...options,
  })

async function start({ options = {}, rules = {}, owner = 1, player = {} }) {
  const judged = []
  const onJoin = (room, { seat }) => {
    room.spawn('hero', { owner: seat })
    if (seat === 1) room.spawn('grenade', { owner, vx: 60 * TICK_MOVE })
  }
  const lab = new Lab({ game: gameOf(options, judged), rules: { onJoin, ...rules }, seed: 1 })
  const ann = await lab.join({ path: { rttMs: 100 }, displayHz: 144, ...player })
  const frames = []
  ann.onFrame((view, { tick }) => void frames.push({ xs: xsOf(view), tick }))
  await lab.run(1_500)
  return { lab, ann, judged, frames, room: lab.host.rooms.get('main') }
}

it.each([
  ['in its own tick', {}, false],
  ['in a later tick', { predict: (entity, seat) => entity.owner === seat }, true],
])('a late press that runs %s is judged in its own frame', LONG, async (_, options, isLater) => {
  let held: (() => void)[] | undefined
  const tapClient = (link) => {
    const send = link.send.bind(link)
    link.send = (channel, bytes) =>
      held ? held.push(send.bind(link, channel, bytes.slice())) > 0 : send(channel, bytes)
    return link
  }
  const { lab, ann, judged, frames } = await start({ options, player: { tapClient } })
  const aimed = frames.at(-1)
  held = []
  ann.press('fire')
  await lab.run(150)
  for (const send of held) send()
  held = undefined
  await lab.run(200)
  expect(judged[0].tick > aimed.tick + 5).toBe(isLater)
  expect(judged[0].xs[2]).toBeCloseTo(aimed.xs[2], 1)
})

it('without the time of its frame, a shot is off by at most one tick', LONG, async () => {
  const { judged, frames } = await start({ player: { sample: () => ({ beam: true }) } })
  const { xs, tick } = judged.at(-1)
  expect(Math.abs(xs[2] - frames.findLast((frame) => frame.tick < tick).xs[2])).toBeLessThan(TICK_MOVE)
})

it('in a full table, a dead entity of the past makes room for a predicted one', LONG, async () => {
  const { lab, ann, judged, frames, room } = await start({ owner: 0, options: { snapshotRate: 5 } })
  room.call(() => {
    room.spawn('grenade')
    room.spawn('grenade')
  })
  await lab.run(600)
  while (room.tick % 12 !== 10) await lab.run(5)
  room.call(() => room.despawn(room.world.grenade.at(0)))
  const { id } = room.call(() => room.spawn('grenade', { owner: 1 }))
  await lab.run(130)
  const drawn = Object.keys(frames.at(-1).xs)
  ann.press('fire')
  await lab.run(200)
  expect(drawn).toEqual(['3', '4', String(id)])
  expect(Object.keys(judged[0].xs)).toEqual(drawn)
})

it.each([{}, { interest: { visible: () => true, hitsHidden: true } }])(
  'a kill cam shows a predicted target where it was shot: %j',
  LONG,
  async (rules) => {
    const { lab, ann, frames, room } = await start({ owner: 0, rules, options: { predict: () => true } })
    const bob = await lab.join({ path: { rttMs: 40 } })
    room.call(() => room.players.get(2).watch(room.players.get(1)))
    await lab.run(1_000)
    const { xs, tick } = frames.at(-1)
    const shown = []
    bob.onFrame((view, frame) => Math.abs(frame.tick - tick) < 0.01 && shown.push(Object.values(xsOf(view))[0]))
    ann.press('fire')
    await lab.run(500)
    expect(shown[0]).toBeCloseTo(Object.values(xs)[0], 1)
  },
)

it('the server believes only a frame time that a display can have shown', () => {
  const lagsOf = (options) => [-9, 600, 1e9].map((lag) => frameLagOf([FRAME_LAG_KEY, lag], gameOf(options)))
  expect(lagsOf({ inputDelayTicks: 2 })).toEqual([512, 600, 1280])
})
