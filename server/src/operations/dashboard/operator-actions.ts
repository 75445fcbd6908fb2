/** What operators do to running rooms: notices, kicks, and closing. */
import { NetError } from '@tickmesh/shared'
import type { ServerRoom } from '../../features/server-room.ts'
import type { ServerPlayer } from '../../room/players/player.ts'
import { accountOf } from '../../store/account.ts'
import type { Actions, Args } from './admin-action.ts'

/** The status line is small, and covers the game. */
const MAX_TEXT_LENGTH = 300
const MAX_NOTICE_MINUTES = 1_440

export const OPERATOR_ACTIONS: Actions = {
  'room.notice': {
    needs: 'change',
    at: 'room',
    run(args, { room }) {
      const { message, ms } = noticeOf(args)
      refuseUnlessSteady(room)
      room.notifier.announcement.set(message, ms)
    },
  },
  'notice.all': {
    needs: 'change',
    at: 'all',
    run(args, { host: { runner, announcement } }) {
      const { message, ms } = noticeOf(args)
      Object.assign(announcement, { message, untilMs: runner.loop.nowMs() + ms })
      for (const { notifier } of runner.rooms.values()) notifier.announcement.set(message, ms, 'all')
      return { rooms: runner.rooms.size }
    },
  },
  'room.kick': {
    needs: 'change',
    at: 'room',
    run(args, { room }) {
      const message = textOf(args, 'reason') || 'An operator removed you from this room.'
      refuseUnlessSteady(room)
      const { who, forRules, connection } = playerOf(room, args)
      room.forRules.call(() => room.forRules.kick(forRules, message))
      if (room.lifecycle.pause !== undefined) connection.end({ code: 'KICKED', message })
      return { account: accountOf(who.identity) }
    },
  },
  'room.close': {
    needs: 'change',
    at: 'room',
    run(args, { room, host }) {
      const message = textOf(args, 'reason') || 'An operator closed this room.'
      if (!isSuspendedHere(room)) refuseUnlessSteady(room)
      room.lifecycle.pause?.end()
      // Close the room as the rules do, not by `closeRoom`. A last tick then tells the standbys that the match has
      // ended, so no standby continues it.
      room.forRules.call(() => room.forRules.close(message))
      host.runner.recovery?.closed(room)
    },
  },
}

/** What is done to a room between its last tick here and its migration would be lost. */
export function refuseUnlessSteady(room: ServerRoom): void {
  const { id, time, lifecycle, notifier, closePolicy } = room
  if (closePolicy.reason !== undefined) throw new NetError('BAD_STATE', `the room "${id}" is closing already.`)
  if ((time.state === 'running' || lifecycle.pause !== undefined) && !notifier.isMigrating) return
  if (isSuspendedHere(room))
    throw new NetError('BAD_STATE', `the room "${id}" is held for a rollback.`, 'Roll back first, or close the room.')
  throw new NetError('NOT_READY', `the room "${id}" is moving, or waits for its shard.`, 'Try again in a second.')
}

function isSuspendedHere({ lifecycle, time, notifier }: ServerRoom): boolean {
  return lifecycle.isHeld && time.state !== 'stopped' && !notifier.isMigrating
}

/** `args.player` is the player's id. A seat could belong to another player by now. */
export function playerOf(room: ServerRoom, args: Args): ServerPlayer {
  const found = room.seats.players.find(
    ({ id, seated, presence }) => id === args.player && seated && presence.state === 'here',
  )
  if (found !== undefined) return found
  const problem = `the room "${room.id}" has no player with the id ${JSON.stringify(args.player)}.`
  throw new NetError('BAD_ARGUMENT', problem, 'The player may have left.')
}

function noticeOf(args: Args): { readonly message: string; readonly ms: number } {
  const { minutes = 1 } = args
  const message = textOf(args, 'text')
  if (args.text === '') return { message, ms: 0 }
  if (message === '') throw new NetError('BAD_ARGUMENT', 'the notice has no text.', 'Type one, or clear the notice.')
  if (typeof minutes === 'number' && minutes > 0 && minutes <= MAX_NOTICE_MINUTES)
    return { message, ms: Math.ceil(minutes * 60_000) }
  const problem = `a notice cannot hold for ${JSON.stringify(minutes)} minutes.`
  throw new NetError('BAD_ARGUMENT', problem, `Give a number above 0, up to ${MAX_NOTICE_MINUTES}.`)
}

function textOf(args: Args, name: string): string {
  const text = args[name] ?? ''
  if (typeof text === 'string' && text.length <= MAX_TEXT_LENGTH) return text.trim()
  throw new NetError('BAD_ARGUMENT', `"${name}" must be a string of at most ${MAX_TEXT_LENGTH} characters.`)
}
