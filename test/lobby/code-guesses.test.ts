import type { Lobby } from '@tickmesh/client'
import { expect, it } from 'vitest'
import { DEFAULT_LIMITS } from '../../server/src/connections/limits.ts'
import { PerIpLimits } from '../../server/src/connections/per-ip-limits.ts'
import { LobbyShards, Tab } from './lobby-shards.ts'

const BURST = 16
const LIMITS = { ...DEFAULT_LIMITS, connectionsPerAddress: BURST, wrongCodesPerMinute: 0.1 }

/** A stranger has a private room, a listed room and a party. All later pages share one address. */
async function lobbyWithCodes(shards: number) {
  const net = new LobbyShards(shards)
  const stranger = await net.open(new Tab(), [0])
  const { room } = await net.get(stranger.create({ code: true }))
  const { room: listed } = await net.get(stranger.create())
  const { code: party } = await net.get(stranger.createParty())
  await net.run(500)
  net.budget = new PerIpLimits(LIMITS, 0)
  const open = () => net.open(new Tab(), [shards - 1])
  const answerOf = (asked: Promise<unknown>): Promise<string> =>
    asked.then(
      () => 'found',
      ({ code }) => code,
    )
  const ask = async (request: (hall: Lobby) => Promise<unknown>) => net.get(answerOf(request(await open())))
  return { net, room, listed, party, open, answerOf, ask }
}

it.each([1, 2])('on %i shards, wrong codes of rooms and parties share one limit', async (shards) => {
  const { room, listed, party, ask } = await lobbyWithCodes(shards)
  for (let n = 0; n < BURST / 2; n++) {
    expect(await ask((hall) => hall.find(`wrong-${n}`))).toBe('ROOM_NOT_FOUND')
    expect(await ask((hall) => hall.joinParty(`WRONG${n}`))).toBe('JOIN_REFUSED')
  }
  for (const code of [room, 'ABCDEF']) {
    expect(await ask((hall) => hall.find(code))).toBe('TOO_FAST')
    expect(await ask((hall) => hall.create({ room: code }))).toBe('TOO_FAST')
  }
  for (const code of [party, 'ABCDEFG']) expect(await ask((hall) => hall.joinParty(code))).toBe('TOO_FAST')
  expect(await ask((hall) => hall.find(listed))).toBe('found')
  expect(await ask((hall) => hall.quickMatch())).toBe('found')
})

it('guesses that wait for their answers at the same time all count', async () => {
  const { net, party, open, answerOf } = await lobbyWithCodes(2)
  const halls = [await open(), await open(), await open()]
  const codes = [...Array.from({ length: BURST }, (_, n) => `WRONG${n}`), party]
  const asked = halls.flatMap((hall, at) =>
    codes.slice(6 * at, 6 * at + 6).map((code) => answerOf(hall.joinParty(code))),
  )
  expect(await net.get(Promise.all(asked))).toEqual([...Array(BURST).fill('JOIN_REFUSED'), 'TOO_FAST'])
})

it('codes that an address has used or made still work when it may guess no more', async () => {
  const { net, room, party, open, ask } = await lobbyWithCodes(1)
  await ask((hall) => hall.find(room))
  await ask((hall) => hall.joinParty(party))
  const teacher = await open()
  const own = {
    room: (await net.get(teacher.create({ code: true }))).room,
    party: await net.get(teacher.createParty()),
  }
  for (let n = 0; n < BURST; n++) expect(await ask((hall) => hall.find(`wrong-${n}`))).toBe('ROOM_NOT_FOUND')
  expect(await ask((hall) => hall.find('ABCDEF'))).toBe('TOO_FAST')
  for (const code of [room, own.room]) expect(await ask((hall) => hall.find(code))).toBe('found')
  for (const code of [party, own.party.code]) expect(await ask((hall) => hall.joinParty(code))).toBe('found')
})
