import { expect, it } from 'vitest'
import { SaveSender } from '../../server/src/features/saves/save-sender.ts'

it("a world whose earlier pieces have an erased account's seat is saved as a new chain", () => {
  const chains = []
  const answers = ['saved', { erasures: [{ account: 'ann', atMs: 1, agoMs: 0 }] }, 'saved']
  const seated = []
  const ask = (name, given, done) => {
    if (name === 'addPiece') chains.push(given.chain)
    else seated.push(given.seated?.map(({ account }) => account))
    done({ ok: true, result: name === 'save' ? answers.shift() : null })
  }
  let ids = 0
  const sender = new SaveSender({ database: { ask }, nowMs: () => 0, mayAct: () => true, drawId: () => `${++ids}` })
  const outcomes = []
  function save(seats) {
    const content = {
      version: 2,
      data: '',
      bytes: new Uint8Array(1_000).fill(seats.length),
      people: { seats, kicks: [] },
    }
    sender.send({ rows: [{ key: 'room:town:main', content }] }, false, (outcome) => outcomes.push(outcome))
  }
  save([{ who: { id: 'player', identity: { id: 'ann' } } }])
  // Her seat has ended, so only the chain's first line has it.
  save([])
  expect(outcomes).toEqual(['saved', 'saved'])
  expect(seated).toEqual([['ann'], ['ann'], undefined])
  expect(chains.map(Number)).toEqual([1, 1, 2])
})
