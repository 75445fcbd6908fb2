import { describe, expect, it } from 'vitest'
import { diagnoseInput } from '../src/room/input-diagnostics.ts'
import type { JoinedRoom } from '../src/room/joined-room.ts'
import { pond } from './pond-game.ts'
import { PondLab } from './pond-lab.ts'

/** Returns the warnings of a page on which the player holds a key after six seconds. */
async function warningsOf(
  sample: ((isDown: boolean) => object) | undefined,
  { draws = true, game = pond, ms = 7_000 } = {},
) {
  const lab = new PondLab({}, game)
  let isDown = false
  const { room, host } = await lab.join({
    displayHz: 10,
    syncTestTicks: 0,
    ...(sample && { sample: () => sample(isDown) }),
  })
  const [warnings, keys] = [[] as string[], new EventTarget()]
  Object.assign(host, { warn: (problem: string) => warnings.push(problem) })
  diagnoseInput(game, room as unknown as JoinedRoom, sample !== undefined, host, keys)
  if (draws) room.onFrame(() => {})
  await lab.run((6 * ms) / 7)
  isDown = true
  keys.dispatchEvent(Object.assign(new Event('keydown'), { code: 'ArrowLeft' }))
  await lab.run(ms / 7)
  return warnings
}

const steer = (isDown: boolean) => ({ move: { x: isDown ? -1 : 0, y: 0 } })

describe('a page in development', () => {
  it('says once that a sample keeps returning true for a press', async () => {
    expect(await warningsOf(() => ({ move: { x: 1 }, fire: true }), { ms: 200 })).toEqual([
      expect.stringContaining('"fire" is a press(), but `sample` keeps returning true'),
    ])
  })

  it('says nothing of a sample that returns true once for each press', async () => {
    let calls = 0
    expect(await warningsOf(() => ({ fire: calls++ % 2 === 0 }), { ms: 400 })).toEqual([])
  })

  it('names an index into room.players, and a listener of the wrong kind', async () => {
    const { room, host } = await new PondLab().join({})
    const warnings: string[] = []
    Object.assign(host, { warn: (problem: string) => warnings.push(problem) })
    const live = room as unknown as JoinedRoom
    const players = new Map(live.players)
    diagnoseInput(pond, live, true, host)
    expect([live.players, warnings]).toEqual([players, []])
    expect(Reflect.get(live.players, live.seat)).toBeUndefined()
    expect(warnings).toEqual([expect.stringContaining('room.players.get(seat)')])
    expect(() => live.onMessage('fired', () => {})).toThrow("room.onEvent('fired'")
    expect(() => live.onEvent('told', () => {})).toThrow("room.onMessage('told'")
  })

  it.for(['joinAgain', 'joinDestination'] as const)('names a leftover listener once, after %s', async (way) => {
    const lab = new PondLab()
    const { room, host } = await lab.join({ displayHz: 10, syncTestTicks: 0, fate: () => 'datagrams' })
    const warnings: string[] = []
    Object.assign(host, { warn: (problem: string) => warnings.push(problem) })
    const live = room as unknown as JoinedRoom
    diagnoseInput({ ...pond }, live, true, host)
    await lab.settle(live.leave())
    await lab.run(1_500)
    live.press('fire')
    if (way === 'joinDestination') live.protocol.session.where.travel = { game: pond.id, room: 'next' }
    await lab.settle(way === 'joinAgain' ? live.joinAgain() : live.joinDestination(pond))
    live.press('fire')
    expect(warnings).toEqual([])
    await lab.run(1_500)
    live.press('fire')
    live.press('fire')
    expect(warnings).toEqual([expect.stringMatching(/room.press\("fire"\).*room.onClose/)])
  })

  it('says nothing if the keys work, also if `sample` returns more than the inputs', { tags: ['long'] }, async () => {
    expect(await warningsOf((isDown) => ({ ...steer(isDown), pointer: 3 }))).toEqual([])
  })

  it('says that it never sets an input, never draws, or reads the keys only once', { tags: ['long'] }, async () => {
    expect(await warningsOf(undefined)).toContainEqual(expect.stringContaining('never sets the input "move"'))
    expect(await warningsOf(steer, { draws: false })).toEqual([expect.stringContaining('draws nothing')])
    expect(await warningsOf(() => steer(false))).toEqual([expect.stringContaining('no input has ever changed')])
  })

  it('says that a held key changes none of its entities', { tags: ['long'] }, async () => {
    const game = { ...pond, entities: pond.entities.map((type) => ({ ...type, step: () => {} })) }
    expect(await warningsOf(steer, { game })).toEqual([expect.stringContaining('have never changed')])
  })
})
