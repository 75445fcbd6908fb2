/**
 * A client moves the entities of others in its prediction only once a step has looked at the world. This must not change
 * anything: a client whose steps have always looked must show exactly the same.
 */
import type { Rules } from '@tickmesh/server'
import { axis2, bool, defineGame, fixed, press } from '@tickmesh/shared'
import { type CompiledGame, type ShapeOf, Simulation } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import { Lab } from '../../bench/src/lab/lab.ts'

type Look = 'a press' | 'the rules'

/** A player measures where the train is: at a press, or in each tick after the rules have switched its radar on. */
function makeGame(alwaysLooks: boolean, inputDelayTicks: number, moved: { times: number }) {
  const place = () => fixed(0, 10_000, 1 / 16)
  return defineGame({
    id: 'trains',
    maxPlayers: 1,
    inputDelayTicks,
    input: { move: axis2(), measure: press() },
    events: { measured: { x: place() } },
    entities: {
      player: {
        max: 1,
        fields: { x: place(), trainX: place(), hasRadar: bool() },
        step(player, input, ctx) {
          player.x += input.move.x
          if (!(alwaysLooks || player.hasRadar || input.measure > 0)) return
          const { x } = ctx.world.train.at(0)
          if (player.hasRadar || input.measure > 0) player.trainX = x
          if (input.measure > 0) ctx.emit('measured', { x })
        },
      },
      train: {
        max: 1,
        fields: { x: place() },
        motion(train) {
          moved.times++
          train.x += 2
        },
        step(train) {
          train.x += 2
        },
      },
    },
  })
}

type Trains = ShapeOf<ReturnType<typeof makeGame>>

async function play(alwaysLooks: boolean, look: Look, displayHz: number, inputDelayTicks: number) {
  const moved = { times: 0 }
  let hasRadar = false
  const rules: Rules<Trains> = {
    onCreate: (room) => void room.spawn('train', {}),
    onJoin: (room, { seat }) => void room.spawn('player', { owner: seat }),
    onTick(room) {
      for (const player of room.world.player) player.hasRadar = hasRadar
    },
  }
  const game = makeGame(alwaysLooks, inputDelayTicks, moved)
  const lab = new Lab<Trains>({ game, rules, seed: 3, development: false })
  const room = await lab.join({ path: { rttMs: 100 }, displayHz, sample: () => ({ move: { x: 1, y: 0 } }) })
  const seen: string[] = []
  room.onEvent('measured', ({ x }, { predicted }) => seen.push(`measured ${x} ${predicted}`))
  room.onEventWithdrawn('measured', () => seen.push('withdrawn'))
  room.onFrame(({ player, train }, { tick }) => seen.push(JSON.stringify([tick, player, train])))
  await lab.run(1007)
  const movedBefore = moved.times
  if (look === 'a press') room.press('measure')
  else hasRadar = true
  await lab.run(500)
  return { seen, movedBefore, trainX: room.debug.server.player.at(0).trainX, corrections: room.stats.ownCorrections }
}

describe('a client whose steps have not looked at the world yet', () => {
  it.each<[Look, number, number]>([
    ['a press', 0, 0],
    ['a press', 240, 0],
    ['a press', 60, 3],
    ['the rules', 0, 0],
  ])(
    'moves others less, and shows the same once %s make a step look (%i frames a second, delay %i)',
    { tags: ['long'] },
    async (...how) => {
      const late = await play(false, ...how)
      const always = await play(true, ...how)
      expect(late.trainX).toBeGreaterThan(100)
      expect(late.seen).toEqual(always.seen)
      expect(late.corrections).toBe(always.corrections)
      expect(always.movedBefore - late.movedBefore).toBeGreaterThan(50)
    },
  )
})

describe('ctx.seenBy', () => {
  it('counts as a look at the world only if it shows the present, because a snapshot is missing', () => {
    const game = makeGame(false, 0, { times: 0 }) as unknown as CompiledGame
    const snapshots = { find: (tick: number) => (tick === 3 ? new Int32Array(game.worldInts) : undefined) }
    const { world, inputs, context } = new Simulation(game, { side: 'client', development: false, snapshots })
    const player = world.spawn(0, 1, 1)
    const looks = [3, 6].map((tick) => {
      inputs.setStamp(1, tick, tick, 0)
      context.seenBy(player)
      return context.hasLooked
    })
    expect(looks).toEqual([false, true])
  })
})
