/** The actions that go back in time. `past.hold` names a clip, and the others read it. */
import { NetError } from '@tickmesh/shared'
import type { Replica } from '@tickmesh/shared/internal'
import { pastOf } from '../../features/console/replay-buffer-controller.ts'
import { type Shot, seenTargets } from '../../features/console/shot-record.ts'
import { inspectTick, readInspectionQuery } from '../../features/console/tick-inspection.ts'
import { truncatedJson } from '../../features/console/truncated-json.ts'
import type { ServerRoom } from '../../features/server-room.ts'
import type { Actions, Args } from './admin-action.ts'
import { betweenTicks } from './inspect-room-actions.ts'

export type ReplayClip = ReturnType<typeof hold>
export type ReplayTick = ReturnType<typeof pastMoment>

/** A recording comes in parts, because turning all of it into JSON at once would make ticks late. */
const PART_BYTES = 256 * 1024
const SHORT = 200

function hold({ backup }: ServerRoom) {
  const past = pastOf(backup)
  const span = past.look()
  const shots = past.hold().shots.map(({ tick, seat, by, targets }) => {
    return { tick, seat, by: by.type, isHit: targets[0]?.hit !== undefined }
  })
  return { ...span, shots }
}

function pastMoment({ parts }: ServerRoom, { sim, book }: Replica, args: Args, shot: Shot | undefined) {
  const { game } = sim
  const ground = parts.interest?.setup.ground
  return {
    // The past does not know what interest has sent to each player.
    moment: inspectTick(sim.world, { ...readInspectionQuery(args), seat: undefined, ground }),
    attributes: truncatedJson(book.attributes, SHORT),
    players: Array.from(
      book.players.values(),
      ({ seat, attributes }) => [seat, truncatedJson(attributes, SHORT)] as const,
    ),
    shot: shot && {
      ...shot,
      targets: shot.targets.map(({ row: _row, ...target }) => target),
      ghost: inspectTick({ game, ints: seenTargets(game, shot), blocks: undefined }, { ground }),
    },
  }
}

function whole(args: Args, name: string, min: number, max: number): number {
  const value = args[name]
  if (typeof value === 'number' && Number.isInteger(value) && value >= min && value <= max) return value
  const problem = `"${name}" is ${truncatedJson(value, 40)}.`
  throw new NetError('BAD_ARGUMENT', problem, `Pass a whole number from ${min} to ${max}.`)
}

function clipOf({ backup }: ServerRoom, args: Args) {
  return pastOf(backup).clip(whole(args, 'clip', 0, 2 ** 31))
}

export const REPLAY_ACTIONS: Actions = {
  'past.span': { needs: 'read', at: 'room', run: (_args, { room }) => pastOf(room.backup).look() },
  'past.hold': { needs: 'read', at: 'room', run: (_args, context) => betweenTicks(context, () => hold(context.room)) },
  'past.moment': {
    needs: 'read',
    at: 'room',
    run(args, context) {
      const clip = clipOf(context.room, args)
      const { firstTick, lastTick, shots } = clip
      const tick = whole(args, 'tick', firstTick, lastTick)
      const shot = args.shot === undefined ? undefined : shots[whole(args, 'shot', 0, shots.length - 1)]
      const read = (match: Replica) => pastMoment(context.room, match, args, shot)
      return clip.at(tick, (run) => betweenTicks(context, run), read)
    },
  },
  'past.file': {
    needs: 'read',
    at: 'room',
    async run(args, context) {
      const file = await clipOf(context.room, args).file()
      const from = whole(args, 'from', 0, file.length)
      const part = file.subarray(from, from + PART_BYTES)
      const next = from + part.length < file.length ? from + part.length : undefined
      return betweenTicks(context, () => ({ base64: Buffer.from(part).toString('base64'), next }))
    },
  },
}
