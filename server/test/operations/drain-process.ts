/**
 * Runs a game server as its own process: `drain-process.ts <timeoutMs> <mode>`. The mode selects what the game's server
 * code does. The process writes one line for each event.
 */
import { writeSync } from 'node:fs'
import { serve, stopOnSignals } from '../../src/index.ts'
import { walkerRules, walkers } from '../test-game.ts'

const [timeoutText = '1000', mode = 'plain'] = process.argv.slice(2)

/** Writes synchronously, so that the line is not lost if the process is killed. */
function say(text: string): void {
  writeSync(1, `${text}\n`)
}

let tries = 0
const server = await serve(
  walkers,
  {
    ...walkerRules,
    onDrain(room, ms) {
      say(`onDrain ${room.id} ${ms}`)
      if (mode === 'never-resolves') return new Promise<void>(() => {}) as unknown as undefined
      if (mode === 'throws') throw new Error('the game cannot end')
      if (mode === 'ends-match') room.schedule('end', 50)
    },
    timers: { end: (room) => room.close('The match is over.') },
    onLeave(room, player, { code }) {
      say(`onLeave ${room.id} ${player.seat} ${code}`)
      if (mode === 'database-away') room.effect('save', player.seat)
    },
    effects: {
      async save({ data }) {
        if (++tries < 7) throw new Error('no database')
        say(`saved ${data}`)
      },
    },
    onDispose(room) {
      say(`onDispose ${room.id}`)
      if (mode === 'never-returns') for (;;);
    },
  },
  {
    host: '127.0.0.1',
    roomIdleMs: 60_000,
    // On a slow machine, a burst of joins would otherwise be refused as overload.
    limits: { connectionsPerAddress: 1000, maxBusyShare: 1 },
    logLevel: 'warn',
    // Never answers.
    handleRequest: () => say('asked'),
  },
)

async function onStopped(): Promise<void> {
  // Such as closing a database.
  await new Promise((resolve) => setTimeout(resolve, 500))
  say('stopped')
}

stopOnSignals(server, { timeoutMs: Number(timeoutText), onStopped })
say(`listening ${server.port}`)
