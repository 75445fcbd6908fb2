/** Players and an operator in the network of the machines, which the test's own process cannot reach. */
import { join } from 'tickmesh/client'
import { answerParent } from '../../../bench/src/parent.ts'
import { game } from '../../../tickmesh/test/cli/sample-game/src/game.ts'

const enter = (url: string, room: string) => join(game, url, { room, retryMs: 30_000 })
const players: Awaited<ReturnType<typeof enter>>[] = []

const functions = answerParent({
  play: async ({ url, room }: { url: string; room: string }) => void players.push(await enter(url, room)),
  /** A room's greeting is a random text that it gets once, so it tells one match from another. */
  look: () =>
    players.map(({ open, seat, attributes, connection, stats }) => ({
      place: { open, seat, greeting: attributes.greeting },
      isConnected: connection.state === 'connected',
      bytesIn: stats.bytesIn,
    })),
  get: ({ url, token }: { url: string; token: string }) =>
    fetch(url, { headers: { authorization: `Bearer ${token}` }, signal: AbortSignal.timeout(5_000) })
      .then((answer) => answer.text())
      .catch(String),
})

export type Players = typeof functions
