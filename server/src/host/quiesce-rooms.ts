/**
 * Prepares rooms to resume in the next process. They use up the inputs under way, finish their effects, and save. So
 * the database is current even if the match never resumes.
 */
import type { CloseReason } from '@tickmesh/shared'
import { SERVER_UPDATING } from '@tickmesh/shared/internal'
import type { ServerRoom } from '../features/server-room.ts'
import { MAX_CALL_MS } from '../room/rules/pending-async-hooks.ts'
import type { TickTimer } from '../tick/tick-timer.ts'

/** Clients of all releases keep their session after this code, and reconnect. */
export const UPDATING: CloseReason = { code: 'STALE_EPOCH', message: SERVER_UPDATING }

/**
 * These times count from the end of `awaitHooks`. The rest of a stop must be over within 2 s, and storing the rooms needs the rest.
 * Unfinished effects travel in the journal.
 */
const QUIET_MS = 700
/** Hooks cannot travel, so they get all the time but that for one more tick. */
const HOOKS_MS = 950
/** After this time, the unsaved changes travel only in the journal. */
const SAVED_MS = 1_070
const POLL_MS = 10

/** Running hooks get at most this share of the time that the host leaves a stop. Storing the rooms needs the rest. */
export const HOOKS_SHARE = 1 / 3

/**
 * The first step of a stop that has `leftMs`. All rooms play on while their running `async` hooks finish, except for messages
 * that would start more of them. Returns undefined if no hook runs.
 */
export function awaitHooks(rooms: Iterable<ServerRoom>, timer: TickTimer, leftMs: number): Promise<void> | undefined {
  const all = [...rooms].filter(isTicking)
  const startMs = timer.nowMs()
  const maxMs = Math.min(MAX_CALL_MS, leftMs * HOOKS_SHARE)
  if (maxMs <= 0 || !all.some(({ parts }) => parts.hooks.calls.isBusy(startMs))) return undefined
  for (const { parts } of all) parts.hooks.calls.awaitForStop(startMs)
  const isWaiting = (room: ServerRoom) => isTicking(room) && room.lifecycle.awaitsCalls(timer.nowMs(), maxMs)
  const poll = async (): Promise<void> => {
    while (all.some(isWaiting)) await pause(timer, POLL_MS)
  }
  return poll()
}

/** The rooms still tick when this resolves. The log names each room whose hooks or saves are cut off. */
export async function quiesceRooms(rooms: Iterable<ServerRoom>, timer: TickTimer): Promise<void> {
  const startMs = timer.nowMs()
  const all = [...rooms]
  for (const room of all) if (room.backup.parts.options.isRewound === true) letSave(room)
  const until: Until = async (room, isDone, ms) => {
    while (isTicking(room) && !isDone() && timer.nowMs() < startMs + ms) await pause(timer, POLL_MS)
  }
  await Promise.all(
    all.map(async (room) => {
      await until(room, () => isQuiet(room, timer.nowMs()), QUIET_MS)
      room.parts.inbox.isHeld = true
      const hasHooks = room.lifecycle.calls.running > 0
      const [isSaved] = await Promise.all([save(room, until), hasHooks && finishHooks(room, until)])
      if (!isSaved || (hasHooks && !(await save(room, until)))) reportSave(room)
    }),
  )
  // Timers may have started more hooks meanwhile.
  await Promise.all(all.map((room) => finishHooks(room, until)))
  for (const room of all) reportHooks(room)
}

/** Stops a resumed room from waiting for its players, because only a tick can save. */
export function letSave({ saves, time, seats, lifecycle }: ServerRoom): void {
  if (saves === undefined || time.state !== 'waiting' || lifecycle.isHeld) return
  seats.reconnecting.cancel()
  lifecycle.goOn(true)
}

type Until = (room: ServerRoom, isDone: () => boolean, ms: number) => Promise<void>

async function finishHooks(room: ServerRoom, until: Until): Promise<void> {
  const { calls } = room.parts.hooks
  await until(room, () => calls.running === 0, HOOKS_MS)
  // What `room.call` has changed gets into the journal only with the next tick.
  const { tick } = room.match
  await until(room, () => !calls.hasUnloggedCall || room.match.tick > tick, SAVED_MS)
}

/** Returns false if the time is over first. */
async function save(room: ServerRoom, until: Until): Promise<boolean> {
  let isSaved = room.saves === undefined
  const saved = (): void => {
    isSaved = true
  }
  // A room whose saves the database refuses logs that itself.
  if (isTicking(room)) room.saves?.run.whenSaved().then(saved, saved)
  await until(room, () => isSaved, SAVED_MS)
  return isSaved || !isTicking(room)
}

function reportSave(room: ServerRoom): void {
  const message = `the server stops, and the database has not confirmed the room's last save in time. The next server saves it when the match resumes.`
  room.backup.parts.options.log({ level: 'warn', event: 'save-unconfirmed', message, room: room.id })
}

function reportHooks({ id, match, lifecycle, backup }: ServerRoom): void {
  const { running } = lifecycle.calls
  // Before the first tick, the next server runs `onCreate` again.
  if (running === 0 || match.isOver || match.tick === 0) return
  const message = `the server stops, but async functions of the rules still run in this room (${running}). The match resumes without the functions that they return. A stop waits until they have run for ${MAX_CALL_MS / 1000} s, or a third of its time is over, so move slower work into room.effect.`
  backup.parts.options.log({ level: 'error', event: 'work-unfinished', message, room: id })
}

export function pause(timer: TickTimer, ms: number): Promise<void> {
  return new Promise((resolve) => timer.wakeAt(timer.nowMs() + ms, resolve))
}

function isTicking({ match, time }: ServerRoom): boolean {
  return !match.isOver && match.tick > 0 && time.state === 'running'
}

function isQuiet({ lifecycle, parts }: ServerRoom, nowMs: number): boolean {
  return lifecycle.closeInputs(nowMs) <= nowMs && lifecycle.calls.running === 0 && parts.effects.size === 0
}
