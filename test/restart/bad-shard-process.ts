/** A shard without journals. The request `sabotage` starts a fault in one place of its room's rules. */
import { defineGame, request } from 'tickmesh'
import { serve } from 'tickmesh/server'

export const game = defineGame({
  id: 'faults',
  tickRate: 10,
  snapshotRate: 10,
  input: {},
  entities: {},
  messages: { toServer: { sabotage: request({}), ping: request({}) } },
})

/** A closed room has handed its effects to the outbox by this time. */
const ROOM_LIFE_MS = 4_000

const faults: Record<string, () => unknown> = {
  exits: () => process.exit(1),
  throws: () => JSON.parse('a bad release'),
  hangs() {
    for (;;) Math.random()
  },
}

if (process.send !== undefined && process.env.BAD_SHARD !== undefined) {
  const { place, fault, ...options } = JSON.parse(process.env.BAD_SHARD)
  function at(here: string): void {
    if (here !== place) return
    process.stdout.write('fault\n')
    faults[fault]?.()
  }
  const server = await serve(
    game,
    {
      ...(options.database !== undefined && { lasting: (id: string) => id === 'town' }),
      messages: {
        sabotage(room) {
          room.schedule('timer', 500)
          room.effect('poison', Date.now() + ROOM_LIFE_MS)
          if (place === 'the outbox') room.close()
        },
        ping() {},
      },
      onTick: () => at('onTick'),
      timers: { timer: () => at('a timer') },
      effects: {
        async poison({ data: outboxAtMs }) {
          if (place === 'the outbox' && Date.now() < Number(outboxAtMs)) throw new Error('the backend is down')
          await new Promise((resolve) => setTimeout(resolve, 200))
          at('an async effect')
          at('the outbox')
        },
      },
      onDispose: ({ id }) => void process.stdout.write(`disposed ${id}\n`),
    },
    {
      host: '127.0.0.1',
      development: false,
      limits: { maxBusyShare: 1 },
      log: ({ event, message }) => void process.stdout.write(`${event} ${message}\n`),
      ...options,
    },
  )
  process.on('message', () => process.send?.(server.cluster?.status()?.views.view?.members.length ?? 0))
  process.on('SIGTERM', () => server.drain().then(() => process.exit()))
  process.send({ url: server.url, address: server.cluster?.address })
}
