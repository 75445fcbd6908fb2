/** The actions that list and lift a room's kicks, also while it sleeps. */
import { NetError } from '@tickmesh/shared'
import { checkedKickId } from '../../room/seats/kicks.ts'
import type { ActionContext, Actions, Args } from './admin-action.ts'
import { skipOf } from './search-actions.ts'

export type KickPage = Awaited<ReturnType<typeof kickPage>>

const PAGE_KICKS = 50

/** The newest kick comes first. */
async function kickPage(args: Args, context: ActionContext) {
  const [room, skip] = [String(args.room), skipOf(args)]
  const { kicks, state } = await context.kicks.list(room)
  const page = kicks.toReversed().slice(skip, skip + PAGE_KICKS)
  return { room, state, count: kicks.length, pageSize: PAGE_KICKS, kicks: page }
}

export const KICK_ACTIONS: Actions = {
  'room.kicks': { needs: 'read', at: 'owner', run: kickPage },
  'room.lift-kick': {
    needs: 'change',
    at: 'owner',
    async run({ room, id }, { kicks }) {
      const [lifted] = await kicks.lift(String(room), checkedKickId(id))
      if (lifted !== undefined) return { account: lifted.account }
      throw new NetError('BAD_ARGUMENT', `the room "${room}" has no such kick.`, 'It may be lifted already.')
    },
  },
  'room.allow-return': {
    needs: 'change',
    at: 'owner',
    run: async ({ room }, { kicks }) => ({ count: (await kicks.lift(String(room), undefined)).length }),
  },
}
