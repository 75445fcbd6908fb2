/** Real clients, which come and go in each way that a client can. */
import { subscribe } from 'node:diagnostics_channel'
import type { Socket } from 'node:net'
import { setTimeout as wait } from 'node:timers/promises'
import { type JoinOptions, join, spectate } from '@tickmesh/client'
import { NetError } from '@tickmesh/shared'
import { ChannelLink } from '@tickmesh/shared/internal'
import { pilot } from '../../../bench/src/lab/pilot.ts'
import { answerParent, setupFromParent } from '../../../bench/src/parent.ts'
import { eventually } from '../../../scripts/rigs/eventually.ts'
import { type AttackedGame, attackedGame } from '../hostile-peers/attacked-game.ts'
import { openResources } from './open-resources.ts'

const PLAY_MS = 100
const CANCELS = 8

const { url } = setupFromParent<{ url: string }>()
let newestSocket: Socket | undefined
subscribe('net.client.socket', (message) => {
  newestSocket = (message as { socket: Socket }).socket
})

async function play(options: JoinOptions<AttackedGame>) {
  const room = await join(attackedGame, url, { sample: pilot(1, { fire: 0.05, rocket: 0.02 }).sample, ...options })
  room.send('say', { text: 'hello' })
  await wait(PLAY_MS)
  return room
}

async function overWebSocket(): Promise<void> {
  const player = await play({ link: 'websocket' })
  newestSocket?.resetAndDestroy()
  await eventually('the reconnect', () => player.stats.reconnects > 0 && player.connection.state === 'connected')
  const spectator = await spectate(attackedGame, url, { room: player.id, delayMs: 100 })
  await wait(PLAY_MS)
  await Promise.all([player.leave(), spectator.leave()])

  // This goodbye never arrives, so the seat has to expire.
  const vanishing = await play({ link: 'websocket' })
  newestSocket?.resetAndDestroy()
  await vanishing.leave()
}

async function overWebRtc(): Promise<void> {
  const fromMs = performance.now()
  await (await play({ link: 'webrtc' })).leave()
  const joinMs = performance.now() - fromMs - PLAY_MS

  // The cancels hit each phase of a join.
  for (let n = 0; n < CANCELS; n++) {
    try {
      const signal = AbortSignal.timeout(Math.max(0, Math.floor((joinMs * n) / CANCELS)))
      await (await join(attackedGame, url, { link: 'webrtc', signal })).leave()
    } catch (error) {
      if (!(error instanceof NetError && error.code === 'LEFT')) throw error
    }
  }

  const switching = await play({ link: 'auto', preferWebRtc: true })
  await eventually('the switch to WebRTC', () => switching.stats.link === 'webrtc')
  await switching.leave()

  let channel: ChannelLink | undefined
  const cut = await play({
    link: 'webrtc',
    wrapLink(link) {
      if (link instanceof ChannelLink) channel = link
      return link
    },
  })
  channel?.onGone()
  await cut.leave()
}

const calls = answerParent({
  openResources,
  async comeAndGo(rounds: number) {
    for (let round = 0; round < rounds; round++) {
      await overWebSocket()
      await overWebRtc()
    }
  },
  /** Adds players who play until this process ends. */
  async stay() {
    await Promise.all([play({ link: 'websocket' }), play({ link: 'webrtc' })])
  },
})

export type SoakClients = typeof calls
