/**
 * Up to eight players with random inputs play one room. Its journal is copied `--rooms` times: once as a crash leaves it, with
 * about a second of ticks, and once as a deploy does. A server starts on the copies, and a client connects.
 * `ownRoomMs` is how long a player waits for a seat in the room whose journal is the last in the folder. That
 * includes the room's wait of 1.5 s for its earlier players, who do not return here.
 * `longestStallMs` is the longest time in which the process could answer nothing until all rooms are back.
 */
import { cpSync, renameSync } from 'node:fs'
import { setTimeout as wait } from 'node:timers/promises'
import { join } from '@tickmesh/client'
import { type ServeOptions, serve } from 'tickmesh/server'
import { RestartJournals } from '../../../server/src/journal/restart-journals.ts'
import { cpuMicros } from '../cpu-time.ts'
import { round } from '../figures.ts'
import { figuresTable, heading } from '../report.ts'
import type { Stage } from './stage.ts'

/** A journal begins anew after about 5 s. */
const PLAY_MS = 6_000

export async function measureResume(stage: Stage, rooms: number) {
  const { folder, served } = stage
  const { game, rules } = served
  const start = (name: string, log: NonNullable<ServeOptions['log']>) =>
    serve([{ game, rules }], {
      ...{ host: '127.0.0.1', port: 0, database: 'memory', development: false, limits: { maxBusyShare: 1 } },
      ...{ keepMatches: true, matchesDir: `${folder}/${name}`, maxRooms: rooms + 1, log },
    })

  async function measure(name: string) {
    let resumed = () => {}
    const server = await start(name, ({ event, message }) => {
      if (event === 'match-not-resumed') console.error(message)
      if (event === 'matches-resumed') resumed()
    })
    const [fromMs, fromMicros] = [performance.now(), cpuMicros()]
    let [lastMs, stallMs] = [fromMs, 0]
    const look = (): void => {
      stallMs = Math.max(stallMs, performance.now() - lastMs)
      lastMs = performance.now()
    }
    const looking = setInterval(look, 1)
    // The rooms resume when the first client arrives.
    const ownRoom = join(game, server.url, { room: 'main', link: 'websocket', retryMs: 120_000 }).then((room) => ({
      room,
      ms: performance.now() - fromMs,
    }))
    await new Promise<void>((resolve) => {
      resumed = resolve
    })
    look()
    clearInterval(looking)
    const figures = {
      rooms: server.rooms.size,
      ownRoomMs: round((await ownRoom).ms, 0),
      resumeMs: round(lastMs - fromMs, 0),
      cpuMs: round((cpuMicros() - fromMicros) / 1000, 0),
      longestStallMs: round(stallMs, 0),
    }
    await Promise.all([ownRoom.then(({ room }) => room.leave()), server.close()])
    return figures
  }

  const server = await start('played', () => {})
  await stage.join(server.url, Math.min(8, game.maxPlayers - 1))
  await wait(PLAY_MS)
  const ids = [...(server.rooms.get('main')?.players.values() ?? [])].map(({ id }) => id)
  cpSync(`${folder}/played`, `${folder}/crash`, {
    recursive: true,
    filter: (path) => !/(server|\.sock|\.new)$/.test(path),
  })
  await server.close()
  renameSync(`${folder}/played`, `${folder}/deploy`)
  for (const name of ['crash', 'deploy']) await multiply(`${folder}/${name}`, rooms, ids)
  await stage.end()
  heading(`${rooms} rooms from disk`)
  const figures = { deploy: await measure('deploy'), crash: await measure('crash') }
  figuresTable(figures)
  return { rooms, ...figures }
}

/** A server refuses a player id that it has already, so each copy gets its own. */
async function multiply(dir: string, rooms: number, ids: readonly string[]): Promise<void> {
  const journals = new RestartJournals(dir, (_, message) => console.error(message))
  const [{ epoch } = {}, journal] = [journals.found[0], journals.load('main')]
  if (epoch === undefined || journal === undefined) throw new Error('The room has left no journal.')
  for (let at = 1; at < rooms; at++) {
    const renamed = (bytes: Uint8Array): Uint8Array => {
      const own = (text: string, id: string, seat: number) =>
        text.replaceAll(id, `${at}x${seat}`.padStart(id.length, '0'))
      return new Uint8Array(Buffer.from(ids.reduce(own, Buffer.from(bytes).toString('latin1')), 'latin1'))
    }
    const [id, { keyframe, records }] = [`copy-${at}`, journal]
    journals.began(id, epoch, () => ({
      ...keyframe,
      journal: renamed(keyframe.journal),
      session: renamed(keyframe.session),
    }))
    for (const record of records) journals.record(id, record)
    await journals.shelved(id)
  }
  await journals.close()
}
