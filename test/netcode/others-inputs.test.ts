/** A page that predicts the steps of other players gets the held inputs that these steps read, and no others. */

import { HELD_INPUTS, type Link, packControl } from '@tickmesh/shared/internal'
import { button, defineGame, defineRules, fixed, int, type Predict, privateInput, publicInput, stick } from 'tickmesh'
import { describe, expect, it } from 'vitest'
import { Lab } from '../../bench/src/lab/lab.ts'

const HELD = { block: true, lean: { x: 1, y: 0 }, stance: 2, vote: 5, plan: 7 }
const NEUTRAL = { block: false, lean: { x: 0, y: 0 }, stance: 1, vote: 0, plan: 0 }

/** No step reads `vote`. The ball has no owner, and reads the stance of the player in seat 2. */
function makeGame(predict: Predict) {
  return defineGame({
    id: 'guards',
    predict,
    maxPlayers: 2,
    input: {
      block: publicInput(button()),
      lean: publicInput(stick()),
      stance: publicInput(int(1, 3)),
      vote: int(0, 9),
      plan: privateInput(int(0, 9)),
    },
    entities: {
      fighter: {
        max: 2,
        fields: { x: fixed(0, 900, 1), y: fixed(0, 900, 1), guard: int(0, 1), lean: int(-1, 1), plan: int(0, 9) },
        step(fighter, { block, lean, plan }) {
          fighter.guard = block ? 1 : 0
          fighter.lean = lean.x
          fighter.plan = plan
        },
      },
      ball: {
        max: 1,
        fields: { stance: int(1, 3) },
        step(ball, _input, ctx) {
          ball.stance = ctx.inputOf(2).stance
        },
      },
    },
  })
}

interface Setup {
  readonly ordered?: boolean
  readonly hasInterest?: boolean
  /** Changes what Ann's page gets. */
  readonly change?: (bytes: Uint8Array) => Uint8Array
}

/** Ann watches Bob, who holds everything. */
async function start(predict: Predict, { ordered = true, hasInterest = false, change = (bytes) => bytes }: Setup = {}) {
  const game = makeGame(predict)
  const rules = defineRules(game, {
    onCreate: (room) => void room.spawn('ball'),
    onJoin: (room, { seat }) => void room.spawn('fighter', { owner: seat }),
    ...(hasInterest && { interest: { grid: { radius: 100 }, always: ['ball'] } }),
  })
  const lab = new Lab({ game, rules, seed: 1, development: false })
  const path = { rttMs: 100, ordered, loss: ordered ? 0 : 0.05 }
  const links: Link[] = []
  const got: number[][] = []
  const ann = await lab.join({
    path,
    redials: () => path,
    tapClient: (link) => {
      links.push(link)
      return link
    },
    tapServer: (link) => {
      const send = link.send.bind(link)
      link.send = (lane, bytes) => {
        if (bytes[0] === HELD_INPUTS) got.push([...bytes])
        send(lane, change(bytes))
      }
      return link
    },
  })
  const bob = { holds: HELD }
  const bobsRoom = await lab.join({ path, sample: () => bob.holds })
  const shown = new Set<string>()
  ann.onFrame((view) => {
    const { guard, lean, plan } = view.fighter.ownedBy(2) ?? {}
    shown.add(`guard ${guard} lean ${lean} plan ${plan} stance ${view.ball.at(0).stance}`)
  })
  /** Returns all that Ann's screen shows in this time. */
  const watch = async (ms: number) => {
    shown.clear()
    await lab.run(ms)
    return [...shown]
  }
  await lab.run(1_000)
  /** The indexes of the inputs that Ann was sent. All values of this test take one byte, but for that of `lean.x`. */
  const sentInputs = () => {
    const indexes = new Set<number>()
    for (const bytes of got)
      for (let at = 2; at < bytes.length; at += (bytes[at + 2] ?? 0) > 127 ? 4 : 3) indexes.add(bytes[at + 1] ?? -1)
    return [...indexes].sort().map((index) => game.levels[index]?.name)
  }
  return { lab, ann, bob, bobsRoom, links, got, watch, sentInputs }
}

const GUARDING = 'guard 1 lean 1 plan 7 stance 2'
const RELAXED = 'guard 0 lean 0 plan 0 stance 1'

describe('inputs that other players hold', () => {
  it.each<[string, Predict, Setup]>([
    ["predict: 'all'", 'all', {}],
    ['a function, on a lossy path', () => true, { ordered: false }],
    ['interest', 'all', { hasInterest: true }],
  ])(
    'show in every frame with %s, and only those that steps read are sent',
    { tags: ['long'] },
    async (_name, predict, setup) => {
      const { lab, bob, watch, got, sentInputs } = await start(predict, setup)
      const messages = got.length
      expect(await watch(500)).toEqual([GUARDING])
      expect([got.length, sentInputs()]).toEqual([messages, ['block', 'lean', 'stance']])
      bob.holds = NEUTRAL
      await lab.run(500)
      expect(await watch(200)).toEqual([RELAXED])
    },
  )

  it('are not sent if a function predicts no step that reads them', async () => {
    const { got } = await start((entity, seat) => entity.owner === seat)
    expect(got).toEqual([])
  })

  it.each<[Predict, string[]]>([
    ['all', ['block', 'lean', 'stance']],
    ['own', []],
  ])('stay private, though a page asks for all, with predict: %s', async (predict, sent) => {
    const { lab, links, sentInputs } = await start(predict)
    links[0]?.send('reliable', packControl({ t: 'held', inputs: 2 ** 32 - 1 }))
    await lab.run(300)
    expect(sentInputs()).toEqual(sent)
  })

  it('are not sent while interest hides their player', { tags: ['long'] }, async () => {
    const { lab, bob, got, watch } = await start('all', { hasInterest: true })
    const room = lab.host.rooms.get('main')
    const place = (x: number) => room?.call(() => Object.assign(room.world.fighter.ownedBy(2) ?? {}, { x }))
    place(800)
    await lab.run(1_500)
    const messages = got.length
    bob.holds = { ...HELD, stance: 3 }
    await lab.run(300)
    expect(got).toHaveLength(messages)
    place(0)
    await lab.run(500)
    expect(await watch(100)).toEqual(['guard 1 lean 1 plan 7 stance 3'])
  })

  it('stay through a rest and a reconnect, and end when their player leaves', { tags: ['long'] }, async () => {
    const { lab, ann, bobsRoom, links, watch } = await start('all')
    expect(await watch(3_000)).toEqual([GUARDING])
    links[0]?.close({ code: 'CONNECTION_LOST', message: 'the test cut the link.' })
    expect(await watch(1_500)).toEqual([GUARDING])
    expect(ann.stats.reconnects).toBe(1)
    await bobsRoom.leave()
    await lab.run(500)
    expect(await watch(100)).toEqual(['guard undefined lean undefined plan undefined stance 1'])
  })

  it.each([[[0, 2, 0]], [[0, 2, 0, 4]], [[0, 99, 0, 2]], [[0, 2, 99, 2]], [[]]])(
    'end the connection if their message is %j',
    { tags: ['long'] },
    async (rest) => {
      const change = (bytes: Uint8Array) => (bytes[0] === HELD_INPUTS ? Uint8Array.of(HELD_INPUTS, ...rest) : bytes)
      expect((await start('all', { change })).ann.open).toBe(false)
    },
  )

  it("leave a game's version as it was", () => {
    expect(makeGame('all').schemaHash).toBe(makeGame('own').schemaHash)
  })
})
