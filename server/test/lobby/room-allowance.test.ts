/** Tests which rooms that lobby clients ask for count towards the limit of their address. */
import { NetError } from '@tickmesh/shared'
import { createLinkPair, VirtualScheduler } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import { LobbyClient, type LobbyClientHost } from '../../src/lobby/lobby-client.ts'
import type { LobbyParties } from '../../src/lobby/lobby-parties.ts'
import { LobbyRequests } from '../../src/lobby/lobby-requests.ts'
import type { LobbyBackend } from '../../src/lobby/lobby-service.ts'
import type { LobbyApi } from '../../src/lobby/state/lobby-api.ts'

const PLACE = { room: 'den', url: 'ws://a', ticket: 't' }

/** Carries out one request, and returns how many rooms are counted afterwards. */
async function countedAfter(t: 'create' | 'match', find: (onMade: () => void) => Promise<typeof PLACE>) {
  const [, link] = createLinkPair(new VirtualScheduler(), {}, {})
  let counted = 0
  const nothing = (): void => {}
  const about = { id: 'ada', name: 'Ada', identity: undefined, version: '', returns: true, hidesUrls: false, lists: [] }
  const rooms = { opens: () => counted++, opensNone: () => counted-- }
  const connection = { ...about, ...rooms, gameId: 'game', refuse: nothing, left: nothing, replaced: nothing }
  const client = new LobbyClient({ nowMs: () => 0 } as LobbyClientHost, link, connection, 0, false)
  const backend: Partial<LobbyBackend> = {
    lobby: { parties: { of: nothing } } as unknown as LobbyApi,
    create: (_room, _seat, onMade) => find(onMade),
    match: async (_seeker, onMade) => [await find(onMade)],
  }
  const requests = new LobbyRequests(backend as LobbyBackend, {} as LobbyParties, () => 0)
  await requests.carryOut(client, { t, q: 1 }).catch((error: unknown) => expect(error).toBeInstanceOf(NetError))
  return counted
}

const refused = (): Promise<never> => Promise.reject(new NetError('NOT_READY', 'not now.', ''))

it.each(['create', 'match'] as const)('"%s" counts a room if one was created, even without a seat in it', async (t) => {
  const made = async (onMade: () => void) => {
    onMade()
    return PLACE
  }
  expect(await countedAfter(t, made)).toBe(1)
  expect(await countedAfter(t, (onMade) => made(onMade).then(refused))).toBe(1)
  expect(await countedAfter(t, refused)).toBe(0)
})

it('a quick match that leads to a room that exists does not count', async () => {
  expect(await countedAfter('match', async () => PLACE)).toBe(0)
})
