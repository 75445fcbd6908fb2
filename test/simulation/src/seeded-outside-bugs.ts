/** Seeded bugs in what reaches a room from outside: routes, edits and erasures. */
import { RoomDeliveries } from '../../../server/src/features/deliveries/room-deliveries.ts'
import { SaveSession } from '../../../server/src/features/saves/save-session.ts'
import { Erasures } from '../../../server/src/host/erasures.ts'
import { RoomFacade } from '../../../server/src/room/room-facade.ts'
import { replacing, type SeededBug } from './seeded-bug.ts'

const CALM = { faults: [], shards: 3, withinSeeds: 5 } as const
const ROUTES = { ...CALM, features: ['saves', 'routes'] } as const

export const OUTSIDE_MISTAKES: readonly SeededBug[] = [
  {
    name: 'room.save() resolves before the database has the save',
    what: 'a route confirms what a crash can undo',
    plant: replacing(SaveSession.prototype, 'whenSaved', () => async () => {}),
    ...ROUTES,
    breaks: 'confirmed save lacks its call',
  },
  {
    name: 'a room.call that throws keeps its changes',
    what: 'a route that reports a failure has changed the character',
    plant: replacing(
      RoomFacade.prototype,
      'call',
      (real) =>
        function <Result>(this: RoomFacade, run: () => Result): Result {
          const errors: unknown[] = []
          const result = real.call(this, () => {
            try {
              return run()
            } catch (error) {
              return void errors.push(error)
            }
          })
          if (errors.length > 0) throw errors[0]
          return result as Result
        },
    ),
    ...ROUTES,
    breaks: 'throw left a trace',
  },
  {
    name: 'a room applies no edits',
    what: 'a paid order waits until its player leaves',
    plant: replacing(RoomDeliveries.prototype, 'afterRules', () => () => {}),
    ...CALM,
    features: ['saves', 'operator'],
    breaks: 'edit does not reach its player',
  },
  {
    name: 'a server does not ask for erasures',
    what: 'an erased player plays on in a room without characters',
    plant: replacing(Erasures.prototype, 'check', () => () => {}),
    ...CALM,
    features: ['saved-seats', 'erasures'],
    breaks: 'erased player stays',
  },
]
