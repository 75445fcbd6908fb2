/** The actions that show a running room. */
import { NetError } from '@tickmesh/shared'
import { levelOutlines } from '../../features/console/minimap-level-outlines.ts'
import { reportOf } from '../../features/console/room-report.ts'
import { readInspectionQuery } from '../../features/console/tick-inspection.ts'
import type { Actions, RoomContext } from './admin-action.ts'

/** Looks in a gap between two ticks, so that the next one is not late. */
export function betweenTicks<Result>({ chores, who }: RoomContext, look: () => Result): Promise<Result> {
  return new Promise<void>((resolve, reject) => {
    if (!chores.when(`console ${who}`, resolve))
      reject(new NetError('NOT_READY', 'too many consoles wait for a look at a room.', 'Close some of them.'))
  }).then(look)
}

export const ROOM_VIEW_ACTIONS: Actions = {
  'room.view': {
    needs: 'read',
    at: 'room',
    run: (args, context) =>
      betweenTicks(context, () => reportOf(context.room, readInspectionQuery(args), Number(args.firstSeat) || 0)),
  },
  'room.level': {
    needs: 'read',
    at: 'room',
    async run(_, context) {
      const work = levelOutlines(context.room.match.sim.world)
      for (;;) {
        const step = await betweenTicks(context, () => work.next())
        if (step.done === true) return step.value
      }
    },
  },
}
