/**
 * Prints how many bytes a tick allocates in a mostly empty room with events, which keeps its past for kill cams and spectators.
 * With the argument `interest`, a `visible` that reads the private state decides what they see.
 */
import {
  angle,
  axis2,
  button,
  defineGame,
  defineState,
  int,
  press,
  stateOf,
  textField,
  type Viewer,
  watchable,
} from '@tickmesh/shared'
import { ServerRoom } from './server-room.ts'
import { tickGarbage, warmUp } from './tick-garbage.ts'

const PLAYERS = 4
const SIDE = 2_000
const ROUNDS = 700
const NO_VALUES = {}

const hasInterest = process.argv[2] === 'interest'

const game = defineGame({
  id: 'sparse',
  ...(hasInterest && { state: stateOf() }),
  maxPlayers: PLAYERS,
  watch: watchable({ maxMsAgo: 1_000 }),
  // The players of `ServerRoom` send these inputs.
  input: { move: axis2(), aim: angle(10), run: button(), fire: press() },
  events: { beep: {} },
  entities: {
    unit: {
      fields: { x: int(0, SIDE), y: int(0, SIDE), name: textField(8) },
      step(unit, _input, ctx) {
        unit.x = (unit.x + 1 + (unit.id % 5)) % SIDE
        if (unit.x % 7 === 0) ctx.emit('beep', NO_VALUES)
      },
    },
  },
})

const initial = () => ({ ghosts: [2], seers: { 1: true } as Record<number, boolean> })
const state = defineState({ initial })
const visible = (room: { state: unknown }, viewer: Viewer | undefined, { owner }: { owner: number }) => {
  const { ghosts, seers } = room.state as ReturnType<typeof initial>
  return !ghosts.includes(owner) || seers[viewer?.seat ?? 0] === true
}
const rules = hasInterest ? { state, interest: { visible } } : {}
const room = new ServerRoom(game, PLAYERS, 5, 1, rules, { spectators: {} }, { roundTripMs: (player) => 60 * player })
warmUp(room, 15_000)

const arraysBefore = process.memoryUsage().arrayBuffers
const figures = tickGarbage(room, ROUNDS)
const arrayBytes = process.memoryUsage().arrayBuffers - arraysBefore
process.stdout.write(`${JSON.stringify({ ...figures, arrayBytes })}\n`)
