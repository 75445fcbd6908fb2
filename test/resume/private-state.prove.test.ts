/** A private state that meets rules with another definition, and what its copies cost. */
import { defineState } from 'tickmesh'
import { describe, expect, it } from 'vitest'
import { ReplicaStateTables } from '../../server/src/room/backup/replica-state-tables.ts'
import { packNotes, unpackNotes } from '../../server/src/room/backup/state-change-codec.ts'
import { PRIVATE_STATE } from '../../server/src/room/match/private-state.ts'
import { ResumeRig, WAYS, yardGame } from './resume-rig.ts'

const same = (old) => old
const FIRST = { initial: () => ({ deck: [0], round: 0, winner: 'none' }), migrations: [same] }
const PLAYED = { deck: [3, 1], round: 2 }
const changed = (initial, ...more) => ({ state: defineState({ initial: () => initial, migrations: [same, ...more] }) })

async function played(way, rules = { state: FIRST }) {
  const next = yardGame({ build: way === 'upgrade' ? 'two' : 'one', hasState: rules.state !== undefined })
  const yard = new ResumeRig(next, rules, { game: yardGame({ hasState: true }), rules: { state: FIRST } })
  await yard.join('ann')
  yard.room.call(() => {
    Object.assign(yard.room.state, PLAYED)
    delete yard.room.state.winner
  })
  yard.rig.run(100)
  return yard
}

describe.each(['upgrade', 'restart', 'waking'])('by %s', (way) => {
  it('a state is migrated once, gets new properties, and not those that the rules have deleted', async () => {
    const migrate = ({ deck, ...rest }) => ({ ...rest, pile: deck.sort(), round: rest.round * 10 })
    const yard = await played(way, changed({ pile: [], round: 0, winner: 'none', bank: 5 }, migrate))
    await WAYS[way].go(yard)
    yard.rig.run(11_000)
    yard.move(yard.rig.shards.findLast((shard) => shard !== yard.owner))
    expect(yard.room.state).toEqual({ pile: [1, 3], round: 20, bank: 5 })
  })
})

describe.each([
  ['a renamed property', changed({ pile: [], round: 0, winner: '' }), 'has "deck", which `initial` no longer has'],
  ['another type', changed({ deck: {}, round: 0, winner: '' }), '"deck" of its state is of type array'],
  ['a migration that throws', changed(FIRST.initial(), () => JSON.parse('{')), 'state.migrations[1] threw'],
  ['a migration without a result', changed(FIRST.initial(), () => {}), 'state.migrations[1] returned no object'],
  ['fewer migrations', { state: { initial: FIRST.initial } }, 'has passed 1 migrations'],
  ['no state', {}, 'these rules have no `state`'],
])('rules with %s', (_, rules, why) => {
  it('leave a match on its version', async () => {
    const yard = await played('upgrade', rules)
    yard.move()
    expect([yard.owner === yard.rig.shards[0], yard.room.state]).toEqual([true, PLAYED])
    expect(yard.log).toContain(why)
  })

  it('leave a world in the database', async () => {
    const yard = await played('waking', rules)
    yard.sleep()
    yard.open(1)
    expect(yard.log).toContain(why)
    yard.owner?.server.host.runner.closeRoom('main', { code: 'ROOM_CLOSED', message: '' })
    yard.rig.run(1_000)
    yard.open(0)
    await yard.join('ann')
    expect(yard.room.state).toEqual(PLAYED)
  })
})

describe.each(['upgrade', 'waking'])('a rollback by %s', (way) => {
  const rename = ({ deck, ...rest }) => ({ ...rest, pile: deck })
  async function rolledBack(state, to = 'one') {
    const rules = { ...changed({ pile: [], round: 0 }, rename), upgrade: { back: { to, state } } }
    const earlier = { state: { ...FIRST, initial: () => ({ deck: [0], round: 0 }) } }
    const later = { game: yardGame({ build: 'two', hasState: true }), rules }
    const yard = new ResumeRig(yardGame({ hasState: true }), earlier, later)
    await yard.join('ann')
    yard.room.call(() => Object.assign(yard.room.state, { pile: [3, 1], round: 2 }))
    yard.rig.run(100)
    await WAYS[way].go(yard)
    return yard
  }
  const undo = ({ pile, ...rest }) => ({ ...rest, deck: pile.reverse() })

  it('gets the state that upgrade.back returns', async () => {
    const yard = await rolledBack(undo)
    expect([yard.owner === yard.rig.shards[1], yard.room.state]).toEqual([true, { deck: [1, 3], round: 2 }])
  })

  it.each([
    [undo, 'other', 'has passed 2 migrations'],
    [same, 'one', 'has "pile", which `initial` no longer has'],
    [() => {}, 'one', 'back.state returned no object'],
    [() => JSON.parse('{'), 'one', 'back.state threw'],
  ])('is refused if that does not fit (%#)', async (state, to, why) => {
    expect((await rolledBack(state, to)).log).toContain(why)
  })
})

it('rules without a state take the match if they drop it', async () => {
  const yard = await played('upgrade', { upgrade: { dropped: ['state'] } })
  yard.move()
  expect(yard.owner).toBe(yard.rig.shards[1])
})

it('a copy gets only the change of a large state, and a change that it gets twice does no harm', async () => {
  const { core, room } = await played('move')
  const { privateState } = core.parts
  const notesOf = (which) => {
    const notes = []
    privateState.note(notes, which)
    return packNotes(notes)
  }
  room.call(() => (room.state.deck = Array.from({ length: 5_000 }, (_, n) => ({ card: n, owner: 'nobody' }))))
  notesOf('changes')
  room.call(() => room.state.deck.shift())
  const keyframe = notesOf('all')
  room.call(() => (room.state.deck[2_000].owner = 'ann'))
  const changes = notesOf('changes')
  expect([keyframe.length > 100_000, changes.length < 150]).toEqual([true, true])

  const copy = new ReplicaStateTables()
  for (const bytes of [keyframe, changes, changes]) expect(copy.apply(unpackNotes(bytes))).toBe(true)
  expect(copy.rowsOf(PRIVATE_STATE)[0].value).toEqual(privateState.now)
  room.call(() => room.state.round++)
  notesOf('changes')
  room.call(() => room.state.round++)
  expect(copy.apply(unpackNotes(notesOf('changes')))).toBe(false)
})
