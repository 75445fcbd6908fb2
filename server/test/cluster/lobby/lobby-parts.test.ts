import { describe, expect, it } from 'vitest'
import { Bans } from '../../../src/lobby/state/bans.ts'
import { LOBBY_LIMITS, LOBBY_RULES } from '../../../src/lobby/state/convergence-rules.ts'
import { CrdtState } from '../../../src/lobby/state/crdt/crdt-state.ts'
import type { OperationBody } from '../../../src/lobby/state/crdt/operation.ts'
import { parseLobbyMessage } from '../../../src/lobby/state/lobby-messages.ts'
import { Parties } from '../../../src/lobby/state/parties.ts'
import { ReplicatedSettings } from '../../../src/lobby/state/replicated-settings.ts'
import { lifeOf, testHash } from './lobby-net.ts'

const options = { shardId: lifeOf(1), hash: testHash, limits: LOBBY_LIMITS, rules: LOBBY_RULES }

function stateWithSend() {
  const state = new CrdtState({ ...options, clusterNowMs: () => 1_000 })
  return { ...state.stores, send: (body: OperationBody) => state.write(body) }
}

describe('settings', () => {
  it('are refused if they are too large, too many or not plain data', () => {
    const { settings, send } = stateWithSend()
    const small = { maxSettings: 2, maxValueBytes: 20 }
    const all = new ReplicatedSettings(settings, { limits: small, rules: LOBBY_RULES }, send)
    expect(() => all.set('x'.repeat(257), 1)).toThrow('its key has 257 characters')
    expect(() => all.set('motd', 'x'.repeat(30))).toThrow('its data take 35 bytes')
    expect(() => all.set('motd', () => {})).toThrow('its data are not plain data')
    all.set('a', null)
    all.set('b', [1])
    expect(() => all.set('c', 1)).toThrow('there are already 2')
    all.set('a', undefined)
    all.set('c', 1)
    expect(['a', 'b', 'c'].map((key) => all.get(key))).toEqual([undefined, [1], 1])
  })
})

describe('bans', () => {
  it('are sorted and limited, and one that is lifted makes room for another', () => {
    const { bans, send } = stateWithSend()
    const all = new Bans(bans, 2, send)
    for (const subject of ['mallory', 'eve', 'eve']) all.add(subject)
    expect([...all.all()]).toEqual(['eve', 'mallory'])
    expect(() => all.add('trudy')).toThrow('there are already 2 bans')
    all.remove('eve')
    all.add('trudy')
    expect([...all.all()]).toEqual(['mallory', 'trudy'])
  })
})

describe('parties', () => {
  it('survive when the player who created them leaves, and end with their last member', () => {
    const { parties, send } = stateWithSend()
    let drawn = 0
    const all = new Parties(parties, 3, () => `party ${++drawn}`, send)
    const { id } = all.create('ada')
    for (const player of ['bo', 'cy']) expect(all.join(id, player)).toBe(true)
    expect(all.join(id, 'di')).toBe(false)
    all.leave(id, 'ada')
    expect(all.party(id)).toEqual({ id, leader: 'bo', members: ['bo', 'cy'] })
    // A player is in one party at most.
    all.create('cy')
    expect(all.party(id)?.members).toEqual(['bo'])
    all.leave(id, 'bo')
    expect([all.party(id), parties.has(id)]).toEqual([undefined, false])
  })

  it('are deleted if their players stay away, but only after their shards were removed', () => {
    const { parties, send } = stateWithSend()
    const all = new Parties(parties, 3, () => 'party', send)
    all.create('ada')
    const tidy = (isMember: boolean, isPresent: boolean): void => {
      for (let look = 0; look < 10; look++)
        all.tidy(
          () => isMember,
          () => isPresent,
        )
    }
    tidy(true, false)
    tidy(false, true)
    expect(all.of('ada')).toBeDefined()
    tidy(false, false)
    expect(all.of('ada')).toBeUndefined()
  })
})

describe('a message of a later version', () => {
  it('keeps what the later version has added to values, and loses other unknown fields', () => {
    const value = { players: 3, mood: { of: ['later'] } }
    const message = { type: 'mended', version: 1, buckets: [], entries: [{ key: 'r/den', sequence: 1, value }] }
    expect(parseLobbyMessage({ ...message, mood: 'later' })).toEqual(message)
  })
})
