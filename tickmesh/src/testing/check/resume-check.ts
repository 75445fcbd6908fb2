/**
 * Rehearses a restart. It copies a running match, and resumes the copy in freshly loaded modules. The original plays on,
 * and shows what should have happened. While the two are compared, their players and bots make no inputs.
 */
import { ActivityLog } from './activity-log.ts'
import type { Problem } from './problem.ts'
import { type MatchCopy, ResumableMatch } from './resumable-match.ts'
import type { Copies } from './room-isolation-check.ts'
import type { RoomOptions, ThrowawayMatch } from './throwaway-match.ts'

interface ResumeCheckOptions {
  readonly copies: Copies
  readonly seed: number
  /** The length of the check's main match. */
  readonly seconds: number
  readonly roomOptions: RoomOptions | undefined
}

interface Original {
  readonly copy: MatchCopy
  readonly activity: ActivityLog
}

/** Time for inputs under way to arrive, or for what `onRestore` has changed to take effect. */
const SETTLE_S = 0.25
const MAX_COMPARED_S = 4
const MANY_MESSAGES = 8
const REBUILD =
  'A restart or deploy resets module variables, makes new room, player and entity objects, and runs neither onCreate nor onJoin. Keep the state in fields or attributes, or rebuild it in rules.onRestore.'
const ENDED_EARLY: Problem = {
  level: 'note',
  code: 'NOT_REACHED',
  where: 'rules.onRestore',
  message: 'The match ended too soon for the check to see how it plays after a restart.',
  remedy: 'Unless the rules close a resumed room on purpose, pass --room-options with which it lasts longer.',
}

export async function findResumeProblems(options: ResumeCheckOptions): Promise<Problem[]> {
  const { copies, seed, seconds, roomOptions } = options
  const original = (await playOriginal(options, seconds / 2)) ?? (await playOriginal(options, 0))
  if (original === undefined) return [ENDED_EARLY]
  const code = await copies.forServer()
  const resumed = new ResumableMatch(code, seed + 1, roomOptions)
  const { match } = resumed
  const stopped: Problem[] = []
  try {
    match.isHandsOff = true
    await resumed.resume(original.copy)
    const activity = await observe(match, seconds, original.activity.ids)
    // The rules may close a room that they cannot restore.
    if (match.room === undefined) stopped.push(ENDED_EARLY)
    else {
      stopped.push(...original.activity.missingIn(activity).map(stopProblem))
      await playFreely(match, seconds)
    }
  } finally {
    await end(match)
  }
  const unrelated = resumed.errors.length > 0 ? await errorsWithoutRestart(options) : []
  const thrown = resumed.errors.filter(({ where }) => !unrelated.some((error) => error.where === where))
  return thrown.length > 0 ? thrown.map(throwProblem) : stopped
}

/** Undefined if the match is over before it is copied. */
async function playOriginal(options: ResumeCheckOptions, copyAfterS: number): Promise<Original | undefined> {
  const original = new ResumableMatch(await options.copies.forServer(), options.seed, options.roomOptions)
  const { match } = original
  try {
    await original.open()
    await match.run(copyAfterS, 1)
    match.isHandsOff = true
    await match.run(SETTLE_S, 0)
    const copy = original.copy()
    if (copy === undefined || match.room === undefined) return undefined
    const activity = await observe(match, options.seconds, ActivityLog.idsIn(match.room))
    return { copy, activity }
  } finally {
    await end(match)
  }
}

/** The resumed match may meet a mistake that the check's main match has missed, and that is not due to the restart. */
async function errorsWithoutRestart({ copies, seed, seconds, roomOptions }: ResumeCheckOptions): Promise<Problem[]> {
  const control = new ResumableMatch(await copies.forServer(), seed + 1, roomOptions)
  try {
    await control.open()
    await control.match.run(seconds / 2 + MAX_COMPARED_S, MANY_MESSAGES)
    await playFreely(control.match, seconds)
  } finally {
    await end(control.match)
  }
  return control.errors
}

async function playFreely(match: ThrowawayMatch, seconds: number): Promise<void> {
  match.isHandsOff = false
  await match.join('Late')
  await match.run(seconds / 5, MANY_MESSAGES)
}

async function observe(match: ThrowawayMatch, seconds: number, ids: ReadonlySet<number>) {
  const activity = new ActivityLog(ids)
  await match.run(SETTLE_S, 0)
  await match.run(Math.min(seconds, MAX_COMPARED_S), 0, (room) => activity.look(room))
  return activity
}

/** `onLeave` and `onDispose` may also need what was lost, and may be `async`. */
async function end(match: ThrowawayMatch): Promise<void> {
  match.close()
  await match.run(SETTLE_S, 0)
}

function throwProblem(error: Problem): Problem {
  const message = `This failed after the match had resumed, as after a restart: ${error.message}`
  return { ...error, code: 'THROWS_AFTER_RESUME', message, remedy: REBUILD }
}

function stopProblem({ where, name }: { readonly where: string; readonly name: string }): Problem {
  const message = `After the match had resumed, as after a restart, ${name} stopped changing. Without the restart, it kept changing.`
  return { level: 'warning', code: 'STOPS_AFTER_RESUME', where, message, remedy: REBUILD }
}
