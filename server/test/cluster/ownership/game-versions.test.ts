/** Tests where new rooms run while shards with two versions of the game are in one cluster. */
import { expect, it } from 'vitest'
import type { LocateAnswer } from '../../../src/core/room-location.ts'
import { idWith } from './ids-with.ts'
import { Rig } from './rooms-rig.ts'
import { lifeOf, memberOf, membershipOf, numbers } from './test-membership.ts'

const ALL = numbers(5)

/** Shard 0 runs the old version, and shard 1, too. The others run the new one. */
function started(): Rig {
  const rig = new Rig(ALL.length)
  for (const number of ALL) rig.schemas.set(lifeOf(number), number < 2 ? 'old' : 'new')
  rig.install(ALL)
  rig.run(2_000)
  return rig
}

const ownerOf = ([answer]: readonly LocateAnswer[], asked: number): string | undefined =>
  answer?.kind === 'there' ? answer.place.owner : answer?.kind === 'here' ? lifeOf(asked) : answer?.kind

it('a new room runs where its players can play, whichever shard they ask and whichever coordinates the room', () => {
  const rig = started()
  for (const at of ALL)
    for (const schema of ['old', 'new'])
      for (const home of [undefined, ...ALL]) {
        const id = home === undefined ? {} : { id: `${idWith({ members: ALL, home })}-${schema}-${at}` }
        const answers = rig.create(at, { schema, ...id })
        rig.run(100)
        expect(rig.schemas.get(ownerOf(answers, at) ?? '')).toBe(schema)
      }
  expect(rig.violations).toEqual([])
})

it('a room that exists is found, whatever version the players have', () => {
  const rig = started()
  const id = idWith({ members: ALL, home: 3 })
  rig.create(3, { id, schema: 'new' })
  rig.run(100)
  const answers = rig.create(0, { id, schema: 'old' })
  rig.run(100)
  expect(ownerOf(answers, 0)).toBe(lifeOf(3))
})

it('players hear at once that no shard takes new rooms of their version', () => {
  const rig = started()
  const why = 'no shard that takes new rooms runs the same version of the game'
  expect(rig.create(2, { schema: 'ancient' })).toEqual([{ kind: 'unknown', why, code: 'SCHEMA_MISMATCH' }])
  rig.view = membershipOf(
    ALL.map((number) => memberOf(number, { draining: number < 2 })),
    2,
  )
  rig.installAt(ALL)
  rig.run(500)
  expect(rig.create(0, { schema: 'old' })).toMatchObject([{ code: 'SCHEMA_MISMATCH' }])
  expect(rig.opens).toBe(0)
})

it('a room goes to a shard with the build of its players, and a side without a build name fits every build', () => {
  const [schema, one, two] = ['0000beef', '0000beef00000001', '0000beef00000002']
  const rig = new Rig(3)
  for (const [at, version] of [one, two, two].entries()) rig.schemas.set(lifeOf(at), version)
  rig.install(numbers(3))
  rig.run(2_000)
  for (const at of numbers(3)) {
    const [named, nameless] = [rig.create(at, { version: one }), rig.create(at, { schema })]
    rig.run(100)
    expect(ownerOf(named, at)).toBe(lifeOf(0))
    expect(rig.schemas.has(ownerOf(nameless, at) ?? '')).toBe(true)
  }
  expect(rig.create(0, { version: '0000beef00000003' })).toMatchObject([{ code: 'SCHEMA_MISMATCH' }])
})
