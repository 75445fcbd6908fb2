/** What waits for a logged tick, and what for a saved one. */
import { expect, it } from 'vitest'
import { Commit } from '../../src/room/match/commit.ts'

const ALL = Number.POSITIVE_INFINITY

/** Tick 10 is complete, 8 is logged, and 3 is saved. */
function commitOf(saves = {}, run = {}, log: ConstructorParameters<typeof Commit>[0] = { heldTick: 8 }) {
  const commit = new Commit(log)
  const ticks = { saved: 3, reverted: undefined }
  const usual = { savesFromWorld: true, mayRevert: false, dueTick: 20 }
  commit.saves = {
    ...usual,
    run: { state: 'open', isUnsaved: false, ticks, ...run },
    ...saves,
  }
  commit.continueAfter(10)
  return commit
}

it.each([
  ['an ordinary room', commitOf(), 3, ALL],
  ['a room that may revert', commitOf({ mayRevert: true }), 3, 3],
  ['such a room without changes', commitOf({ mayRevert: true, dueTick: undefined }), 3, 10],
  ['such a room during a save', commitOf({ mayRevert: true, dueTick: undefined }, { isUnsaved: true }), 3, 3],
  ['such a room without copies', commitOf({ mayRevert: true }, {}, { heldTick: ALL, isUncopied: true }), 3, ALL],
  ['a room that has reverted', commitOf({}, { ticks: { saved: 3, reverted: 6 } }), 3, 6],
])('%s lets out the effects and answers that no revert undoes', (_, commit, effects, answers) => {
  expect([commit.savedTick, commit.answersUpTo]).toEqual([effects, answers])
})

it('a tick is logged only once it is complete, even if no copy delays it', () => {
  const commit = commitOf({}, {}, { heldTick: ALL })
  commit.beginTick(11)
  expect(commit.loggedTick).toBe(10)
  commit.completeTick()
  expect(commit.loggedTick).toBe(11)
})

it('an action runs when its tick is logged, and learns if that tick is undone', () => {
  const log = { heldTick: 10 }
  const commit = commitOf({}, {}, log)
  const outcomes: string[] = []
  const add = (name: string) => commit.afterLogged((isLogged) => outcomes.push(`${name} ${isLogged}`))
  add('complete')
  commit.beginTick(11)
  commit.completeTick()
  commit.endTick()
  commit.runLoggedActions()
  commit.beginTick(12)
  add('failed')
  commit.undoOpenTick()
  commit.beginEnd()
  add('last hook')
  log.heldTick = 11
  commit.runLoggedActions()
  expect(outcomes).toEqual(['failed false', 'last hook false', 'complete true'])
})

it('an action of the last hooks waits for the end, and one of a dropped room never counts', () => {
  const [ended, dropped] = [commitOf(), commitOf()]
  const outcomes: boolean[] = []
  ended.beginEnd()
  ended.afterLogged((isLogged) => outcomes.push(isLogged))
  dropped.close(false)
  dropped.afterLogged((isLogged) => outcomes.push(isLogged))
  ended.close(true)
  expect(outcomes).toEqual([false, true])
})

it.each<[string, (commit: Commit) => unknown]>([
  ['a tick that has run already', (commit) => commit.beginTick(10)],
  ['a tick within a tick', (commit) => [commit.beginTick(11), commit.beginTick(12)]],
  ['the end of an incomplete tick', (commit) => [commit.beginTick(11), commit.endTick()]],
  ['a skip within a tick', (commit) => [commit.beginTick(11), commit.skipTo(20)]],
  ['a second end', (commit) => [commit.beginEnd(), commit.beginEnd()]],
])('refuses %s', (_, calls) => {
  expect(() => calls(commitOf())).toThrow()
})
