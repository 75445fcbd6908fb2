/** What an author does to a room under `tickmesh dev`: pause it, step it, change a field, add a bot, drop a link. */
import { NetError, toPlain } from '@tickmesh/shared'
import { misfitOf } from '../../features/characters/check-field-value.ts'
import { DebugPause } from '../../features/console/debug-pause.ts'
import type { Action, Actions, Args, RoomContext } from './admin-action.ts'
import { playerOf, refuseUnlessSteady } from './operator-actions.ts'

/** A page that is back at once would show nothing. */
const OUTAGE_MS = 2_000
const DROPPED = 'The author dropped this link in the console.'

export const DEV_ACTIONS: Actions = {
  'room.pause': underDev((_, context) => void pauseOf(context)),
  'room.step': underDev((_, context) => pauseOf(context).step()),
  'room.go-on': underDev((_, { room }) => room.lifecycle.pause?.end()),
  'room.set-field': underDev(setField),
  'room.add-bot': underDev(addBot),
  'room.drop-link': underDev(dropLink),
}

function underDev(run: (args: Args, context: RoomContext) => unknown): Action {
  return {
    needs: 'dev',
    at: 'room',
    run(args, context) {
      refuseUnlessSteady(context.room)
      return run(args, context)
    },
  }
}

function pauseOf({ room, log }: RoomContext): DebugPause {
  if (room.match.tick > 0) return DebugPause.of(room, log)
  throw new NetError('NOT_READY', `the room "${room.id}" has run no tick yet.`, 'Try again in a second.')
}

/** Writes in a call, as the rules do. So the same checks apply, and the next tick records the change. */
function setField({ entity: id, field, value }: Args, { room }: RoomContext): { readonly value: unknown } {
  const { world } = room.match.sim
  const entity = typeof id === 'number' ? world.find(id) : undefined
  if (entity === undefined)
    throw new NetError('BAD_ARGUMENT', `there is no entity ${JSON.stringify(id)}.`, 'It may have been despawned.')
  const fields = world.byName[entity.type]?.type.fields ?? []
  const found = fields.find(({ name }) => name === field)
  const names = fields.map(({ name }) => name).join(', ')
  if (found === undefined)
    throw new NetError('BAD_ARGUMENT', `${entity.type} has no field "${field}".`, `Its fields: ${names}.`)
  const misfit = misfitOf(found.field, found.name, value, true)
  if (misfit !== undefined) throw new NetError('BAD_ARGUMENT', `${entity.type}.${field} ${misfit.problem}.`)
  room.forRules.call(() => world.assign(entity, { [found.name]: value }))
  return { value: toPlain(Reflect.get(entity, found.name)) }
}

function addBot(_: Args, { room, host: { bots } }: RoomContext): { readonly waits: boolean } {
  const { id } = room
  const add = bots.adders.get(room.match.game.id)
  const { people, bots: seated, reserved } = bots.count(id)
  if (add === undefined)
    throw new NetError(
      'BAD_STATE',
      'this game has no bots.',
      'Export `bots`, made by `defineBots`, from src/server.ts.',
    )
  if (room.lifecycle.pause !== undefined)
    throw new NetError('BAD_STATE', 'no one can join a paused room.', 'Press "Resume" first.')
  if (people === 0) throw new NetError('BAD_STATE', 'bots play only beside a person.', 'Join the room first.')
  if (people + seated + reserved >= bots.seats(id))
    throw new NetError('ROOM_FULL', `the room "${id}" has no seat for a bot: it is full, or ranked.`)
  return { waits: !add(id) }
}

function dropLink(args: Args, { room }: RoomContext): void {
  const { who, connection } = playerOf(room, args)
  if (who.isBot === true) throw new NetError('BAD_ARGUMENT', 'a bot cannot reconnect.', 'Disconnect a human player.')
  if (connection.isEnding) throw new NetError('BAD_STATE', 'this player has no link at the moment.')
  who.pass?.bar({ code: 'NOT_READY', message: DROPPED }, room.time.nowMs() + OUTAGE_MS)
  connection.end({ code: 'CONNECTION_LOST', message: DROPPED }, true)
}
