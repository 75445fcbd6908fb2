/**
 * Prints how many bytes the median tick of a room allocates. The first argument is `plain`, `journal` for `keepMatches`,
 * or `standby` for a copy that goes nowhere. With `synced` as the second one, each tick must wait for the journal.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import type { Room } from '@tickmesh/server'
import { angle, axis2, button, defineGame, int, press } from 'tickmesh'
import type { RoomKeeper } from '../../server/src/host/restart-persistence-api.ts'
import { JournaledRooms, type KeepingHost } from '../../server/src/journal/journaled-rooms.ts'
import { RestartJournals } from '../../server/src/journal/restart-journals.ts'
import type { StandbyStream } from '../../server/src/room/match/standby-stream.ts'
import { median } from '../../tickmesh/src/testing/statistics.ts'
import { bytesOfStretch } from './new-object-bytes.ts'
import { ServerRoom, STRETCH_TICKS } from './server-room.ts'

const [mode, isSynced] = [process.argv[2], process.argv[3] === 'synced']
const game = defineGame({
  id: 'garbage',
  // The players of `ServerRoom` send these inputs.
  input: { move: axis2(), aim: angle(10), run: button(), fire: press() },
  entities: {
    hero: {
      fields: { x: int(0, 2_000), y: int(0, 2_000) },
      step(hero) {
        hero.x = (hero.x + 1) % 2_000
      },
    },
  },
})

const dir = mkdtempSync(`${tmpdir()}/tickmesh-garbage-`)
const journals = new RestartJournals(dir, (_, message) => process.stderr.write(message))
const timer = { nowMs: () => 0, wakeAt: () => () => {} }
const rooms = new JournaledRooms({ host: (): KeepingHost => room.host, journals, timer, wallMs: () => 0, log() {} })
const nowhere = { heldTick: 2 ** 29, urls: [], append() {}, copy: () => true } as const
const open: RoomKeeper['open'] = (id, make) => {
  // The players of `ServerRoom` cannot read snapshots with an epoch.
  const withStandby = (standby: StandbyStream) => make({ standby } as Parameters<typeof make>[0])
  if (mode === 'journal') return rooms.open(id, ({ standby }) => withStandby(standby))
  const made = withStandby(nowhere)
  made.backup.keyframe()
  return made
}
const keeper = {
  open,
  attach() {},
  async resumeStored() {},
  ready: () => undefined,
  refuseIfEnded() {},
  ended() {},
  running() {},
}
// A drawn number changes the room's session, as a message does.
const rules = { rests: false, onTick: (own: Room) => void (isSynced && own.random()) }
const room: ServerRoom = new ServerRoom(game, 4, 2, 1, rules, mode === 'plain' ? {} : { keeper })
// The players get their welcome once the first file is written.
await journals.sync?.('room-0')
room.run(game.tickRate)
// The first full collection makes V8 drop optimized code, so it comes before the warm-up.
globalThis.gc?.()
// The warm-up takes the measured path, so that V8 optimizes the same functions.
const stretches = Array.from({ length: 5_500 }, () => bytesOfStretch(room)?.ticks ?? 0).slice(-300)
await journals.close()
const saved = new RestartJournals(dir, () => {}).found[0]?.tick ?? 0
rmSync(dir, { recursive: true })
const figures = { bytesPerTick: median(stretches) / STRETCH_TICKS, frames: room.framesSent, saved }
process.stdout.write(`${JSON.stringify(figures)}\n`)
