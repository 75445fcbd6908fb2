/** A server with `keepMatches`, whose room `bad` has a fault in one place of its rules. It joins its own rooms. */
import { defineGame } from 'tickmesh'
import { join } from 'tickmesh/client'
import { serve } from 'tickmesh/server'

const [matchesDir = '', place = '', fault = '', options = '{}'] = process.argv.slice(2)
const block = (ms?: number) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms)
const faults: Record<string, () => unknown> = {
  exits: () => process.exit(1),
  hangs: () => block(),
  'is slow': () => block(2_500),
  rejects: () => new Promise((_, reject) => setTimeout(reject, 50, new Error('bad room'))),
  'throws later': () => setTimeout(() => JSON.parse('bad room'), 50),
}
const at = (here: string, room: string): void => void (here === place && room === 'bad' && faults[fault]?.())

const game = defineGame({ id: 'faults', tickRate: 20, input: {}, entities: {} })
const server = await serve(
  game,
  {
    rests: false,
    effects: {
      async pay({ room }) {
        await new Promise(setImmediate)
        at('an async effect', room)
        await new Promise((resolve) => setTimeout(resolve, 200))
      },
    },
    onCreate: ({ id }) => at('onCreate', id),
    async onJoin({ id }) {
      at('onJoin', id)
      await new Promise(setImmediate)
      return () => at('the function of an async onJoin', id)
    },
    onTick(room) {
      const { id, tick } = room
      if (tick === 10 && place.endsWith('effect')) room.effect('pay')
      if (tick % 10 === 0) at('onTick', id)
    },
  },
  {
    host: '127.0.0.1',
    keepMatches: true,
    matchesDir,
    limits: { maxBusyShare: 1 },
    log: ({ event, room = '', message }) => void process.stdout.write(`${event} ${room} ${message}\n`),
    ...JSON.parse(options),
  },
)
for (const room of ['good', 'bad']) await join(game, server.url, { room, retryMs: 30_000 })
at('no room', 'bad')
