import { expect, it } from 'vitest'
import type { CreateRequest } from '../../src/core/room-location.ts'
import type { LobbyClient } from '../../src/lobby/lobby-client.ts'
import type { LobbyParties } from '../../src/lobby/lobby-parties.ts'
import { LobbyRequests } from '../../src/lobby/lobby-requests.ts'
import type { LobbyBackend } from '../../src/lobby/lobby-service.ts'
import { LOBBY_LIMITS, LOBBY_RULES } from '../../src/lobby/state/convergence-rules.ts'
import { Lobby } from '../../src/lobby/state/lobby.ts'
import { lifeOf, membershipOf, testHash } from '../cluster/lobby/lobby-net.ts'

const EPOCH = { generation: 1, view: 1, k: 1 }

function lobbyThatDraws(random: () => number): Lobby {
  const options = { life: lifeOf(0), hash: testHash, clusterNowMs: () => 0, limits: LOBBY_LIMITS, rules: LOBBY_RULES }
  const lobby = new Lobby({ ...options, random }, { send: () => {} })
  lobby.viewInstalled(membershipOf(1, [lifeOf(0)]), undefined, 0)
  return lobby
}

it('a new party never gets the code of another one', () => {
  const draws: number[] = []
  const { parties } = lobbyThatDraws(() => draws.shift() ?? 1)
  draws.push(...Array(14).fill(0))
  expect([parties.create('ann').id, parties.create('bob').id]).toEqual(['AAAAAAA', 'BBBBBBB'])
})

it('a new private room never gets the code of another one', async () => {
  const lobby = lobbyThatDraws(() => 0)
  lobby.put({ id: 'AAAAAA', epoch: EPOCH, state: 'open', players: 1, maxPlayers: 4, attributes: {} })
  const backend = { lobby, create: async ({ id }: CreateRequest) => ({ room: id, url: '' }) }
  const draws = Array(6).fill(0)
  const requests = new LobbyRequests(backend as unknown as LobbyBackend, {} as LobbyParties, () => draws.shift() ?? 1)
  const client = { takeSeat() {}, about: { opens() {}, opensNone() {} } } as unknown as LobbyClient
  expect((await requests.carryOut(client, { t: 'create', q: 1, code: true })).place?.room).toBe('BBBBBB')
})
