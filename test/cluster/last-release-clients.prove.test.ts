/** Today's client plays on a server of the last release, in virtual time. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { joinOver } from '@tickmesh/client'
import { createLinkPair, Impairment, type Link } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import * as duel from '../../bench/src/lab/duel.ts'
import type { Lab } from '../../bench/src/lab/lab.ts'
import { folderOfRelease, hasLastRelease, LAST_RELEASE } from './last-release/peers.ts'
import { playsThroughStalls } from './last-release/stall-suite.ts'

const STANDBY = 'ws://standby.test'

/** Loads the last release's server, and today's duel on that release's packages. */
async function load(): Promise<typeof duel & { Lab: typeof Lab }> {
  const folder = folderOfRelease(LAST_RELEASE)
  cpSync(new URL('../../bench/src/lab', import.meta.url), join(folder, 'duel'), { recursive: true })
  const copy = join(folder, 'duel/duel.ts')
  writeFileSync(copy, readFileSync(copy, 'utf8').replace('defineGame({', '$& edition: 5,'))
  return { ...(await import(`${folder}/tickmesh/src/testing/lab.ts`)), ...(await import(`${folder}/duel/duel.ts`)) }
}

async function play(link: 'auto' | 'websocket', hasStandby = false) {
  const { Lab, makeDuel, duelRules } = await load()
  /** Where the target was at each shot: on the shooter's screen, and in the server's rewound world. */
  const targetX = { drawn: [] as number[], rewound: [] as number[] }
  const game = makeDuel((shooter, _predicting, seen) => {
    for (const { id, x } of seen) if (id !== shooter.id) targetX.rewound.push(x)
  })
  const told: string[] = []
  const rules = { ...duelRules, onDisconnect: () => void told.push('onDisconnect') }
  const lab = new Lab({ game, rules, seed: 5, development: false })
  const { scheduler } = lab
  const standby = { mode: 'inputs', heldTick: Infinity, urls: [STANDBY], append() {}, mayRest: true } as const
  if (hasStandby) lab.host.runner.openRoom('main', { epoch: [1, 1, 1], created: {}, standby })

  const net = { delayMs: 25, stalledUntilMs: 0, deadBeforeMs: -1, standbyDials: 0 }
  const delayed = (inner: Link): Link => {
    const bornMs = scheduler.now()
    let freeMs = 0
    const pass = (run: () => void) => {
      freeMs = Math.max(freeMs, net.stalledUntilMs, scheduler.now() + net.delayMs)
      if (bornMs >= net.deadBeforeMs) scheduler.at(freeMs, run)
    }
    return {
      ordered: inner.ordered,
      bufferedBytes: 0,
      attach: (receiver) => inner.attach(receiver),
      send: (lane, bytes) => pass(inner.send.bind(inner, lane, bytes.slice())),
      close: (reason) => pass(() => inner.close(reason)),
    }
  }
  const connect = (ordered: boolean): Link => {
    const [near, far] = createLinkPair(scheduler, new Impairment(), new Impairment(), { ordered })
    lab.host.accept(delayed(far))
    return Object.assign(delayed(near), { kind: ordered ? 'websocket' : 'webrtc' })
  }
  const sample = () => ({ move: { x: Math.cos(scheduler.now() / 300), y: 0 }, aim: Math.PI / 2 })
  const joining = joinOver(duel.makeDuel(), connect(true), lab.clientHost(60), {
    link,
    preferWebRtc: true,
    sample,
    development: false,
    redial: ({ better, url }) =>
      new Promise((open) => {
        if (url === STANDBY) net.standbyDials++
        else open(connect(!better))
      }),
  })
  await lab.run(1_000)
  const room = await joining
  await lab.join({ path: { rttMs: 20 }, displayHz: 0, sample })
  let drawnX = 0
  room.onFrame((view) => {
    drawnX = view.player.ownedBy(2)?.x ?? 0
  })
  await lab.run(5_000)
  const shoot = () => {
    room.press('fire')
    targetX.drawn.push(drawnX)
  }
  return { lab, room, net, told, shoot, targetX }
}

describe.runIf(hasLastRelease)('with the last release', () => {
  it('preferWebRtc ends up on WebRTC, and the rules learn of no disconnect', async () => {
    const { room, told } = await play('auto')
    expect({ told, link: room.stats.link }).toEqual({ told: [], link: 'webrtc' })
  })

  it.each([false, true])('a stall of 3 s is no disconnect (with a standby: %s)', async (hasStandby) => {
    const { lab, room, net, told } = await play('websocket', hasStandby)
    net.stalledUntilMs = lab.scheduler.now() + 3_000
    await lab.run(8_000)
    expect({ told, reconnects: room.stats.reconnects }).toEqual({ told: [], reconnects: 0 })
    expect(net.standbyDials).toBe(hasStandby ? 1 : 0)
  })

  it.each([false, true])('a dead link is replaced in 1.5 s (with a standby: %s)', async (hasStandby) => {
    const { lab, room, net } = await play('websocket', hasStandby)
    net.deadBeforeMs = lab.scheduler.now()
    await lab.run(1_500)
    expect(room.stats.reconnects).toBe(1)
  })

  it('shots hit what the screen showed, soon after the round trip has grown to 290 ms', async () => {
    const { lab, net, shoot, targetX } = await play('websocket')
    net.delayMs += 120
    await lab.run(2_750)
    for (let shot = 0; shot < 10; shot++) {
      shoot()
      await lab.run(125)
    }
    await lab.run(500)
    const misjudged = targetX.drawn.filter((x, shot) => x !== targetX.rewound[shot])
    expect(misjudged).toEqual([])
  })

  // This suite shares the file, because loading a release takes longer than all its tests.
  playsThroughStalls()
})
