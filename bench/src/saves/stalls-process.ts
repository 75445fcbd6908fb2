/**
 * A server without sockets that has one large room. It measures the longest time for which the room keeps the thread of
 * the ticks busy. Time in which the process used no CPU does not count, so other programs hardly disturb that.
 */
import { setTimeout as wait } from 'node:timers/promises'
import { RoomHost } from '@tickmesh/server/host'
import type { CloseReason } from '@tickmesh/shared'
import type { LinkReceiver } from '@tickmesh/shared/internal'
import { openDatabase } from '../../../server/src/database/server-database.ts'
import type { LogLine } from '../../../server/src/log/log-line.ts'
import { RealTickTimer } from '../../../server/src/real-timer.ts'
import { stopwatch } from '../cpu-time.ts'
import { helloOf } from '../load/player.ts'
import { answerParent, setupFromParent } from '../parent.ts'
import { largeWorld, type WorldKind } from './large-worlds.ts'

const { database, kind } = setupFromParent<{ database: string; kind: WorldKind }>()
const timer = new RealTickTimer()
const log = ({ level, message }: LogLine) => void (level === 'error' && console.error(message))
const entropy = () => Math.floor(Math.random() * 2 ** 32)
const { saves, close: closeDatabase } = await openDatabase({ database }, { timer, log, entropy })
/** Takes the records for standbys, and never lets the room wait. */
const standby = { heldTick: Number.POSITIVE_INFINITY, urls: [], append() {} } as const
const EPOCH = [1, 1, 1] as const

let turn = stopwatch()
let longestMs = 0

function beginAnew(): void {
  turn = stopwatch()
  longestMs = 0
}

/** Looks at the clock once in each ms, until `isDone` returns true. */
async function stallOf(start: () => unknown, isDone: () => boolean): Promise<number> {
  await wait(1)
  beginAnew()
  start()
  for (let isOver = false; !isOver;) {
    isOver = isDone()
    await wait(1)
    const { cpuMicros, wallMs } = turn()
    turn = stopwatch()
    longestMs = Math.max(longestMs, Math.min(wallMs, cpuMicros / 1000))
  }
  return Math.round(longestMs)
}

function hostOf(version: 1 | 2) {
  const { game, rules } = largeWorld(kind, version, beginAnew)
  return new RoomHost(game, rules, { timer, log, entropy, saves, roomIdleMs: 60_000, authenticate: () => 'ann' })
}

/** The room's options keep it open, although it has no player. */
async function open({ runner }: ReturnType<typeof hostOf>, id: string, more: object = {}) {
  const fromMs = performance.now()
  const start = () => runner.openRoom(id, { created: { waits: true }, ...more })
  const stallMs = await stallOf(start, () => (runner.roomNamed(id)?.match.tick ?? 0) > 0)
  const room = runner.roomNamed(id)
  if (room === undefined) throw new Error(`the room "${id}" has closed`)
  return { room, stallMs, tookMs: Math.round(performance.now() - fromMs) }
}

async function close(host: ReturnType<typeof hostOf>, id: string): Promise<void> {
  host.runner.closeRoom(id, { code: 'ROOM_CLOSED', message: 'The bench is done with it.' })
  while (saves.unsavedRooms > 0) await wait(10)
}

async function save() {
  const host = hostOf(1)
  const { room, stallMs: beginningMs } = await open(host, 'main')
  while (room.match.tick < 70) await wait(10)
  const tickMs = await stallOf(Boolean, () => room.match.tick > 80)
  let isSaved = false
  const start = async () => {
    await room.forRules.save()
    isSaved = true
  }
  const savingMs = await stallOf(start, () => isSaved)
  await close(host, 'main')
  return { tickMs, beginningMs, savingMs }
}

async function wake(version: 1 | 2) {
  const host = hostOf(version)
  const { room, stallMs, tookMs } = await open(host, 'main')
  await wait(200)
  const hello = helloOf(room.match.game, { room: 'main' })
  let receiver: LinkReceiver | undefined
  const attach = (given: LinkReceiver) => {
    receiver = given
  }
  const refuse = ({ message }: CloseReason) => {
    if (!room.match.isOver) throw new Error(message)
  }
  host.accept({ ordered: true, bufferedBytes: 0, attach, send() {}, close: refuse })
  const start = () => receiver?.onMessage('reliable', hello)
  const joiningMs = await stallOf(start, () => (room.seats.players[0]?.connection.bytesSent ?? 0) > 1_000)
  await close(host, 'main')
  return { stallMs, tookMs, joiningMs }
}

/** The same process plays the standby, so that one has the level already. */
async function copy() {
  const host = hostOf(1)
  const { runner } = host
  const { room } = await open(host, 'copied', { standby, epoch: EPOCH })
  while (room.match.tick < 20) await wait(10)
  const keyframeMs = await stallOf(
    () => room.backup.keyframe(),
    () => true,
  )
  const keyframe = room.backup.keyframe()
  await close(host, 'copied')
  let replica: ReturnType<typeof runner.openReplica> | undefined
  const start = () => {
    replica = runner.openReplica(keyframe)
  }
  const standbyMs = await stallOf(start, () => replica?.catchUp(4) === true)
  const restore = () => replica && runner.restoreRoom('copied', { epoch: EPOCH, created: {} }, replica)
  const takeoverMs = await stallOf(restore, () => true)
  return { keyframeMs, standbyMs, takeoverMs }
}

const calls = answerParent({ save, wake, copy }, closeDatabase)

export type StallingServer = typeof calls
