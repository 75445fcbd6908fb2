/** Misspelt options and habits from Colyseus are named, and the game still runs. */
import { type Advice, listenToAdvice } from '@tickmesh/shared/internal'
import { checkGame, testMatch } from 'tickmesh/testing'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { checkOptions } from '../../../shared/src/options/check-options.ts'
import { KNOWN_OPTIONS } from '../../../shared/src/options/known-options.ts'
import { type Call, unknownOptions } from '../../../shared/src/options/unknown-options.ts'
import {
  circle,
  defineBots,
  defineGame,
  defineRules,
  fixed,
  int,
  type RulesRoomOf,
  watchable,
} from '../../src/index.ts'

const place = { x: fixed(0, 9, 1 / 16), y: fixed(0, 9, 1 / 16) }
const messages = { toClient: { hello: {} } }
const game = defineGame({ id: 'typos', input: {}, entities: { dot: { fields: place } }, messages })
const remedies = (call: Call, options: object) =>
  unknownOptions(call, options).map((one) => `${one.where}: ${one.remedy}`)

/** Returns the places that are named while `run` runs. */
async function named(run: () => unknown): Promise<string[]> {
  const found: Advice[] = []
  const stop = listenToAdvice((advice) => void found.push(advice))
  await Promise.resolve().then(run).finally(stop)
  return [...new Set(found.map(({ where }) => where))]
}

afterEach(() => vi.restoreAllMocks())

describe('an unknown name', () => {
  it('is not found in what `watchable` returns', () => {
    expect(unknownOptions('defineGame', { watch: watchable() })).toEqual([])
  })

  it('is found for each option of each function, if a letter is doubled', { tags: ['long'] }, () => {
    for (const [key, names] of Object.entries(KNOWN_OPTIONS))
      for (const name of names.split(' ').filter((one) => one !== '*')) {
        const [call, ...path] = key.split('>') as [Call, ...string[]]
        const within = (one: string) => path.reduceRight<object>((inner, outer) => ({ [outer]: inner }), { [one]: 1 })
        expect(unknownOptions(call, within(name))).toEqual([])
        expect(remedies(call, within(name + name.at(-1)))).toEqual([expect.stringContaining('Did you mean')])
      }
  })

  it.each<[Call, object, string]>([
    ['serve', { authenticat() {} }, 'serve.authenticat: Did you mean authenticate?'],
    ['serve', { allowedOrigins: [] }, 'serve.allowedOrigins: Did you mean origins?'],
    ['serve', { tickets: { keys: [{ id: 'a', secrt: 'b' }] } }, 'serve.tickets.keys.secrt: Did you mean secret?'],
    ['serve', { maxPlayers: 4 }, 'serve.maxPlayers: Give it to defineGame.'],
    ['defineGame', { entities: { dot: { Max: 4 } } }, 'entities.dot.Max: Did you mean max?'],
    ['defineGame', { maxClients: 4 }, 'maxClients: Set `maxPlayers`'],
    ['defineRules', { ontick() {} }, 'defineRules.ontick: Did you mean onTick?'],
    ['defineRules', { onUpdate() {} }, '`onTick(room)`'],
    ['defineRules', { onEnter() {} }, 'onJoin, onLeave'],
    ['defineRules', { constructor: 1 }, 'Remove it'],
    ['join', { name: 'Ada' }, 'goes into `options`'],
  ])('in %s(%o) gets a remedy', (call, options, remedy) => {
    expect(remedies(call, options)).toEqual([expect.stringContaining(remedy)])
  })

  it("is the author's own if a function reads it from this, or if it belongs to a class", () => {
    const dot = {
      speed: 3,
      step() {
        return this.speed
      },
    }
    expect(remedies('defineGame', { entities: { dot } })).toEqual([])
    expect(remedies('worldCanvas', { view: new URL('https://example.com') })).toEqual([])
  })

  it('warns once, however often it is passed', () => {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => {})
    for (const call of ['keepPlaying', 'join', 'join'] as const) checkOptions(call, { overfloww: true })
    expect(warn.mock.calls).toEqual([
      ['[tickmesh] overfloww is no option of keepPlaying, so it does nothing. Did you mean overflow?'],
    ])
  })
})

it('fields, hitboxes, bots, tests and the calls of rules and steps name their unknown options', async () => {
  const found = await named(async () => {
    const shooter = defineGame({
      id: 'typos',
      tickRat: 30,
      input: {},
      entities: {
        dot: {
          fields: { ...place, hp: int(0, 9, { intial: 9 } as never) },
          hitbox: circle(1, { angel: 'x' } as never),
          step: (dot, _input, ctx) => void ctx.seenBy(dot).raycast(dot, 0, { range: 3 } as never),
        },
      },
    } as Parameters<typeof defineGame>[0])
    const rules = defineRules(shooter, {
      commands: {},
      onJoin(room, { seat }) {
        room.spawn('dot', { owner: seat })
        room.list({ atributes: {} } as never)
      },
    })
    defineBots(shooter, { fill: 1, play() {}, maychange: true } as never)
    const match = testMatch(shooter, rules, { network: { rtt: 50 } } as never)
    await match.join({ option: {} } as never)
    await match.run(100)
  })
  expect(found.sort()).toEqual([
    'a 2D hitbox.angel',
    'ctx.raycast.range',
    'defineBots.maychange',
    'int.intial',
    'joinOver.option',
    'room.list.atributes',
    'testMatch.join.option',
    'testMatch.network.rtt',
    'tickRat',
  ])
})

describe('a habit from Colyseus', () => {
  it('is named on the rooms and on a player, and what was set can be read', async () => {
    const read: unknown[] = []
    const found = await named(async () => {
      const rules = defineRules(game, {
        onJoin(room, player) {
          Reflect.set(room, 'state', 7)
          read.push(Reflect.get(room, 'state'), Reflect.get(player, 'sessionId'))
          Reflect.apply(room.broadcast, room, ['hello', {}, { exept: player }])
        },
      })
      const { room } = await testMatch(game, rules).join()
      read.push(Reflect.get(room, 'onStateChange'), typeof room.onMessage)
    })
    expect(read).toEqual([7, undefined, undefined, 'function'])
    expect(found).toEqual(['room.state', 'player.sessionId', 'room.broadcast.exept', 'room.onStateChange'])
  })

  it('is found in the code of hooks, but a timeout that is awaited is none', async () => {
    const rules = {
      onDrain: () => setInterval(() => {}, 100),
      onForfeit(this: { onMessage(): void }) {
        this.onMessage()
      },
      onRestore: () => new Promise((resolve) => setTimeout(resolve, 1)),
    }
    expect(await named(() => testMatch(game, rules as never))).toEqual(['rules.onDrain', 'rules.onForfeit'])
  })

  it('of sending without a player throws an error that names both ways', async () => {
    const onJoin = (room: RulesRoomOf<typeof game>) => void Reflect.apply(room.send, room, ['hello', {}])
    await expect(testMatch(game, { onJoin }).join()).rejects.toThrow('or room.broadcast')
  })
})

it('checkGame lists a hook that is never called', { tags: ['long'] }, async () => {
  expect(await checkGame({ game, rules: { onUpdate() {} } as never }, { seconds: 1 })).toMatchObject([
    { level: 'warning', code: 'UNKNOWN_OPTION', where: 'defineRules.onUpdate' },
  ])
})
