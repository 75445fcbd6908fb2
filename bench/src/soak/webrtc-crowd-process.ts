/** The child process with the clients of `npm run bench -- webrtc`. */
import { setTimeout as wait } from 'node:timers/promises'
import { type JoinOptions, join, type LinkChoice } from '@tickmesh/client'
import { NetError, SeededRandom } from '@tickmesh/shared'
import { ChannelLink } from '@tickmesh/shared/internal'
import { type AttackedGame, attackedGame } from '../hostile/attacked-game.ts'
import { pilot } from '../lab/pilot.ts'
import { answerParent, setupFromParent } from '../parent.ts'

const AT_ONCE = 8
const ROOM_SIZE = 10
const SWITCH_MS = 20_000

const { url, seed } = setupFromParent<{ url: string; seed: number }>()
const random = new SeededRandom(seed)
/** How long the last join over WebRTC took. Cancels are spread over this time, so that they hit every phase. */
let joinMs = 50

function enter(room: number, options: JoinOptions<AttackedGame>) {
  const { sample } = pilot(random.uint32(), { fire: 0.05, rocket: 0.02 })
  return join(attackedGame, url, { sample, room: `room${room}`, overflow: true, ...options })
}

const VISITS = {
  async left() {
    const startMs = performance.now()
    const room = await enter(0, { link: 'webrtc' })
    joinMs = performance.now() - startMs
    await room.leave()
  },
  async switched() {
    const room = await enter(0, { link: 'auto', preferWebRtc: true })
    const untilMs = performance.now() + SWITCH_MS
    while (room.stats.link !== 'webrtc' && performance.now() < untilMs) await wait(10)
    const { link } = room.stats
    await room.leave()
    if (link !== 'webrtc') throw new Error(`a client did not switch to WebRTC within ${SWITCH_MS} ms.`)
  },
  async cancelled() {
    const signal = AbortSignal.timeout(Math.floor(random.next() * joinMs))
    try {
      await (await enter(0, { link: 'webrtc', signal })).leave()
    } catch (error) {
      if (!(error instanceof NetError && error.code === 'LEFT')) throw error
    }
  },
  async cut() {
    let channel: ChannelLink | undefined
    const room = await enter(0, {
      link: 'webrtc',
      wrapLink(link) {
        if (link instanceof ChannelLink) channel = link
        return link
      },
    })
    channel?.onGone()
    await room.leave()
  },
}

/** Makes `count` visits, of all kinds in turn. Returns the errors. */
async function visit(count: number): Promise<string[]> {
  const kinds = Object.values(VISITS)
  const errors: string[] = []
  let begun = 0
  const work = async () => {
    while (begun < count) await kinds[begun++ % kinds.length]?.().catch((error) => errors.push(String(error)))
  }
  await Promise.all(Array.from({ length: AT_ONCE }, work))
  return errors
}

/** Adds players who play until this process ends. */
async function play({ players, link }: { readonly players: number; readonly link: LinkChoice }): Promise<void> {
  for (let n = 0; n < players; n++) await enter(1 + Math.floor(n / ROOM_SIZE), { link })
}

const calls = answerParent({ visit, play })

export type WebRtcCrowd = typeof calls
