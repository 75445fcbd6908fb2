/** Generated programs run on a room's plain data and on ordinary objects. Each gives the same result, or is refused. */
import { defineState, SeededRandom } from '@tickmesh/shared'
import { applyPatch, copyPlain, decodeControl, diffAttributes, encodeControl } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import { searchRounds, searchSeed } from '../../../scripts/rigs/rounds.ts'
import { AttributeSet } from '../../src/room/match/attribute-set.ts'
import { PrivateState } from '../../src/room/match/private-state.ts'
import { callsRig } from './calls-rig.ts'
import { isPart, makeConstants, partsOf, runProgram, type Subject, type Tree, writeToKept } from './plain-programs.ts'

type Data = [state: Tree, room: { data: object }, player: { data: object }]

const UNLIMITED = { maxBytes: 1e9, maxDepth: 100, maxElements: 1e9, maxStringBytes: 1e9 }
const CONSTANTS = makeConstants()
const FROZEN = Object.freeze([Object.freeze({ n: 1 }), Object.freeze({ list: Object.freeze([2]) })])

const firstData = (): Data => [
  { a: [{ n: 1 }, { n: 2 }, [3], 4], b: { c: { d: [] } } },
  { data: [{ n: 5 }, { n: 6 }] },
  { data: { a: [{ n: 7 }] } },
]

function startRoom(data: Data) {
  const { transaction, call } = callsRig()
  const state = new PrivateState(defineState({ initial: () => data[0] }), transaction)
  const room = new AttributeSet({ data: null }, 'room', transaction)
  // A player's own limit is too low for the long keys.
  const player = new AttributeSet({ data: null }, 'room', transaction)
  room.adopt(data[1])
  player.adopt(data[2])
  const subject: Subject = {
    hasAnyKey: true,
    roots: () => [state.draft, room.draft.data as object, player.draft.data as object],
    constants: CONSTANTS,
    frozenConstant: () => FROZEN,
    setAttributes: (data) => room.merge({ data }),
    sendMessage: () => transaction.holdMessage(() => {}),
    held: [],
    kept: [],
  }
  return { call, subject, parts: [state, room, player] as const }
}

interface Model extends Pick<Subject, 'held' | 'kept'> {
  readonly data: Data
}

/** It gets new constants, because it changes them. */
function onOrdinaryObjects({ data, held, kept }: Model): Subject {
  return {
    hasAnyKey: false,
    roots: () => [data[0], data[1].data, data[2].data],
    constants: makeConstants(),
    frozenConstant: () => structuredClone(FROZEN),
    setAttributes: (value) => Object.assign(data[1], { data: copyPlain(value) }),
    sendMessage() {},
    held,
    kept,
  }
}

function objectsOf(data: Data): { all: Set<object>; hasAlias: boolean } {
  const all = new Set<object>(data)
  let hasAlias = false
  for (const object of all)
    for (const part of partsOf(object)) {
      hasAlias ||= all.has(part)
      all.add(part)
    }
  return { all, hasAlias }
}

function countOf(value: unknown): number {
  return isPart(value) ? Object.values(value).reduce((sum: number, part) => sum + countOf(part), 1) : 1
}

function afterRestart(value: object): unknown {
  const decoded = decodeControl(encodeControl(value, UNLIMITED), UNLIMITED)
  return decoded.ok && decoded.value
}

const OUTCOMES = {
  alias: /room\.\S+.* and room\.\S+.* are the same object/,
  removed: /no longer a part of/,
  kept: /an earlier call had assigned/,
  search: /cannot find the rules' own object/,
  bug: /^bug$/,
}
type Outcome = keyof typeof OUTCOMES | 'same'

function outcomeOf(run: () => void): Outcome {
  try {
    run()
    return 'same'
  } catch (error) {
    const [outcome] = Object.entries(OUTCOMES).find(([, pattern]) => pattern.test(Object(error).message)) ?? []
    if (outcome === undefined) throw error
    return outcome as Outcome
  }
}

function play(seed: number, counts: Record<Outcome, number>): void {
  const random = new SeededRandom(seed)
  let model: Model = { data: firstData(), held: [], kept: [] }
  let ours = startRoom(firstData())
  const client = copyPlain(model.data[1]) as Tree
  for (let step = 0; step < 16; step++) {
    const where = `seed ${seed}, step ${step}`
    const [programSeed, kind, fate] = [Math.floor(random.next() * 2 ** 31), random.next(), random.next()]
    const [program, throws] = [kind < 0.08 ? writeToKept : runProgram, fate < 0.15]
    const next = structuredClone(model)
    const before = objectsOf(next.data).all
    const written: object[] = []
    const expected = program(onOrdinaryObjects(next), programSeed, (target) => written.push(target))
    const after = objectsOf(next.data)

    const { call, subject, parts } = ours
    const [held, kept, attributes] = [[...subject.held], [...subject.kept], parts[1].now]
    const run = () => expect(program(subject, programSeed), where).toEqual(expected)
    const outcome = outcomeOf(() =>
      call(() => {
        if (fate < 0.05 || fate > 0.9) call(run)
        else run()
        if (throws) throw new Error('bug')
      }),
    )
    counts[outcome]++
    const isRight = {
      same: !throws && !after.hasAlias,
      bug: throws,
      alias: after.hasAlias,
      removed: written.some((target) => !before.has(target) && !after.all.has(target)),
      kept: program === writeToKept && JSON.stringify(next.data) !== JSON.stringify(model.data),
      search: program === runProgram,
    }
    expect(isRight[outcome], `${where}: ${outcome}`).toBe(true)

    if (outcome !== 'same') Object.assign(subject, { held, kept })
    else {
      // An object that never was in the data is none of its business.
      const stays = next.held.map((object, at) => at < held.length || before.has(object) || after.all.has(object))
      subject.held = subject.held.filter((_, at) => stays[at])
      model = { ...next, held: next.held.filter((_, at) => stays[at]) }
    }
    if (program === writeToKept) for (const side of [model, subject]) Object.assign(side, { held: [], kept: [] })

    const [state, room, player] = parts
    const json = JSON.stringify(model.data)
    expect(JSON.stringify(parts.map(({ now }) => now)), where).toBe(json)
    expect(JSON.stringify([state.draft, room.draft, player.draft]), where).toBe(json)
    for (const { version, now } of parts)
      expect([version.bytes, version.count], where).toEqual([encodeControl(now, UNLIMITED).length, countOf(now)])
    applyPatch(client, diffAttributes(attributes, room.now) ?? {})
    expect(diffAttributes(client, model.data[1]), where).toBeUndefined()
    expect(JSON.stringify(CONSTANTS), where).toBe(JSON.stringify(makeConstants()))

    if (kind < 0.94) continue
    ours = startRoom(parts.map(({ now }) => afterRestart(now)) as Data)
    model = { data: model.data, held: [], kept: [] }
  }
}

it('a program gives the same result as on ordinary objects, or is refused for a reason that holds', () => {
  const counts = { same: 0, bug: 0, alias: 0, removed: 0, kept: 0, search: 0 }
  const rounds = searchRounds(60, 1_000, 30_000)
  for (let round = 0; round < rounds; round++) play(searchSeed(1) + round, counts)
  const share = (outcome: Outcome) => counts[outcome] / (16 * rounds)
  expect(Math.min(...Object.values(counts))).toBeGreaterThan(0)
  expect(share('same')).toBeGreaterThan(0.65)
  for (const outcome of ['alias', 'removed', 'kept', 'search'] as const)
    expect(share(outcome), outcome).toBeLessThan(0.06)
  expect([...objectsOf(CONSTANTS as Data).all].filter(Object.isFrozen)).toEqual([])
  expect(Object.keys(Object.prototype)).toEqual([])
}, 600_000)
