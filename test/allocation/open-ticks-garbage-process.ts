/** Prints how many bytes a tick allocates while half of the players hold their inputs, and the others stall. */
import type { Table } from '@tickmesh/shared/internal'
import { makeBodiesGame, PLAYERS } from './bodies-game.ts'
import { ServerRoom } from './server-room.ts'
import { tickGarbage, warmUp } from './tick-garbage.ts'

const WINDOWS = 6
const STRETCHES = 200
const COUNTED_STRETCHES = 100

const visit = () => {}

function query({ world: { body } }: { world: { body: Table } }): void {
  for (let i = 0; i < body.count; i++) body.around(body.at(i), 50, visit)
}

const habit = (player: number) => (player % 2 === 0 ? 'holds' : 'stalls')
// With an `onTick`, guesses run the step, and seats catch up over several ticks.
const rules = process.argv.includes('--on-tick')
  ? { onTick: process.argv.includes('--queries') ? query : () => {} }
  : {}
const room = new ServerRoom(makeBodiesGame(32), PLAYERS, 2, 1, rules, {}, { habit })
warmUp(room, 12_000)
const windows = Array.from({ length: WINDOWS }, () => tickGarbage(room, STRETCHES))
// V8 still compiles rare paths in some windows. What open ticks allocate would be in all of them.
const [figures] = windows.sort((a, b) => a.bytesPerTick - b.bytesPerTick)

// The kind of each player's tick at the end of some more stretches shows that the room has open ticks.
const kinds = { final: 0, held: 0, guessed: 0, postponed: 0 }
for (let n = 0; n < COUNTED_STRETCHES; n++) {
  room.run(1)
  for (const { input } of room.host.runner.roomNamed('room-0')?.seats.players ?? [])
    kinds[input.wait?.open.kind ?? 'final']++
}
process.stdout.write(`${JSON.stringify({ ...figures, ...kinds })}\n`)
