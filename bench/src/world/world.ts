/**
 * `npm run bench -- world`: what grids, lists and neighbour queries cost.
 *
 * Each painter has a territory of six overlapping rectangles, walks ten cells a second, and turns at random. The time
 * "for the grid" is the difference from the same painters without a grid, in rounds that take turns. Clients are real,
 * and play in virtual time over a WebSocket with a round trip of 100 ms.
 */
import { readOptions } from '../options.ts'
import { finish, heading, judged, progress, table } from '../report.ts'
import { measureGridBytes, measureLonePainter, measurePageMemory } from './grid-clients.ts'
import { measureGridTicks, measureRoomTicks } from './grid-ticks.ts'
import { measureListEdits } from './list-edits.ts'
import { measureNeighbours, NEIGHBOURS_GOAL_MS } from './neighbours.ts'

const SECONDS = 20
const LIST_EDIT_GOAL = 8

async function smallGround() {
  progress('600 × 600 cells, 100 painters')
  const ticks = { ...measureGridTicks(600), roomMicros: measureRoomTicks({ side: 600 }) }
  const bytes = await measureGridBytes({ side: 600 }, SECONDS)
  const bare = await measureGridBytes({ side: 600, paints: false }, SECONDS)
  const pageMegabytes = await measurePageMemory({ side: 600 })
  const ticksComputedAgain = await measureLonePainter(600, 60)
  const gridBytesPerSecond = bytes.bytesPerSecond - bare.bytesPerSecond
  table([
    ['600 × 600', ''],
    ['µs a tick for the grid, with the record for a standby', judged(ticks.ownerMicros, 100)],
    ['µs a tick on the standby', `${ticks.standbyMicros}`],
    ['µs a tick for the grid in a room with 100 clients, with all frames', `${ticks.roomMicros}`],
    ['bytes to join', judged(bytes.joinBytes, 10_000)],
    [`bytes to join after ${SECONDS} s of painting`, `${bytes.lateJoinBytes}`],
    ['bytes a second to a client, for the grid', judged(gridBytesPerSecond, 3_500)],
    ['bytes a second to a client, with the 100 painters themselves', `${bytes.bytesPerSecond}`],
    ['MB in a page', judged(pageMegabytes, 10)],
    ['ticks computed again in a minute of painting alone', judged(ticksComputedAgain, 0)],
  ])
  return { ...ticks, ...bytes, gridBytesPerSecond, pageMegabytes, ticksComputedAgain }
}

async function largeGround() {
  progress('2,048 × 2,048 cells, 100 painters, interest management')
  const ticks = {
    ...measureGridTicks(2_048),
    roomMicros: measureRoomTicks({ side: 2_048, hasInterest: true }),
  }
  const bytes = await measureGridBytes({ side: 2_048, hasInterest: true }, SECONDS)
  table([
    ['2,048 × 2,048', ''],
    ['µs a tick for the grid, with the record for a standby', judged(ticks.ownerMicros, 200)],
    ['µs a tick on the standby', `${ticks.standbyMicros}`],
    ['µs a tick for the grid in a room with 100 clients, with all frames', `${ticks.roomMicros}`],
    ['ms for a keyframe', `${ticks.keyframeMs}`],
    ['MB on the server', `${ticks.storeMegabytes}`],
    [`bytes to join after ${SECONDS} s of painting`, judged(bytes.lateJoinBytes, 5_000)],
    ['bytes a second to a client', `${bytes.bytesPerSecond}`],
  ])
  return { ...ticks, ...bytes }
}

export async function run(args: readonly string[]): Promise<void> {
  readOptions(args, {})
  heading('Grids, lists and neighbour queries')
  const small = await smallGround()
  const large = await largeGround()
  const listEditBytes = measureListEdits()
  const edits = Object.entries(listEditBytes).map(([name, bytes]) => [name, judged(bytes, LIST_EDIT_GOAL)])
  table([['an edit of a list of 256', 'most bytes'], ...edits])
  progress('10,000 entities that each move and ask for their neighbours')
  const neighbours = measureNeighbours()
  table([
    ['10,000 queries', 'ms a tick'],
    ['world.boid.within', judged(neighbours.indexMs, NEIGHBOURS_GOAL_MS)],
    ['seenBy(boid).within', `${neighbours.hitboxIndexMs}`],
    ['a loop in the step', `${neighbours.loopMs}`],
  ])
  finish(args, { small, large, listEditBytes, neighbours })
}
