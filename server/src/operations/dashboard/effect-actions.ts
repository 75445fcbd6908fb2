/** The console's actions for pending effects. */
import { NetError } from '@tickmesh/shared'
import { cutText } from '@tickmesh/shared/internal'
import { outboxAdmin } from '../../database/outbox-admin.ts'
import { effectsInRooms } from '../effect-metrics.ts'
import type { Action, ActionContext, Actions, Args } from './admin-action.ts'

const SHOWN_DATA_LENGTH = 300
const SHOWN_PER_SHARD = 20

export type OutboxPage = NonNullable<Awaited<ReturnType<typeof outboxPage>>>

export const EFFECT_ACTIONS: Actions = {
  effects: { needs: 'read', run: outboxPage },
  'effects.rooms': { needs: 'read', at: 'all', run: (_, { host }) => effectsInRooms(host.runner, SHOWN_PER_SHARD) },
  'effects.get': { needs: 'read', run: ({ id }, context) => adminOf(context).get(id) },
  // A request that has lost its id must not retry all.
  'effects.retry': changing((admin, { id = null, all }) => admin.retry(all === true ? undefined : id)),
  'effects.drop': changing((admin, { id }) => admin.drop(id)),
}

/** Null without an outbox. */
async function outboxPage(args: Args, context: ActionContext) {
  const { outbox } = context
  if (outbox === undefined) return null
  const effects = (await adminOf(context).list(args)).map((effect) => {
    const data = JSON.stringify(effect.data)
    return { ...effect, data: data.length > SHOWN_DATA_LENGTH ? `${cutText(data, SHOWN_DATA_LENGTH)}…` : data }
  })
  outbox.gauge.forget()
  return { effects, totals: await outbox.gauge.read() }
}

function changing(run: (admin: ReturnType<typeof outboxAdmin>, args: Args) => Promise<unknown>): Action {
  return {
    needs: 'change',
    isRecorded: true,
    run: (args, context) => run(adminOf(context), args).finally(() => context.outbox?.changed()),
  }
}

function adminOf({ outbox, record, who }: ActionContext) {
  if (outbox !== undefined) return outboxAdmin({ database: outbox.requests, record }, who)
  throw new NetError('BAD_STATE', 'this server has no outbox, because its games have no effects.')
}
