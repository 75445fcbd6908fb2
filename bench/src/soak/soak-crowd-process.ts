/**
 * The child process with the soak's bots. It has its own process so that leaks in the client SDK can be measured too.
 */

import { setTimeout as wait } from 'node:timers/promises'
import { answerParent, setupFromParent } from '../parent.ts'
import { BreakableProxy } from './breakable-proxy.ts'
import { Crowd } from './crowd.ts'
import { idleFigures, keepCompiled } from './idle-figures.ts'
import type { SoakCrowdSetup } from './messages.ts'

const PATIENCE_MS = 5_000
const LOOK_EVERY_MS = 50

keepCompiled()
const setup = setupFromParent<SoakCrowdSetup>()
const { port, path } = setup
const cable = await BreakableProxy.to(port)
// Node keeps timing records of the first 250 `fetch` calls. They would look like a leak.
performance.setResourceTimingBufferSize(0)
const crowd = new Crowd({ port, path }, cable, setup.seed, setup.webrtc)

async function idle(snapshot: string | undefined) {
  const untilMs = performance.now() + PATIENCE_MS
  while (process.getActiveResourcesInfo().includes('TCPSocketWrap') && performance.now() < untilMs)
    await wait(LOOK_EVERY_MS)
  return idleFigures([process], snapshot)
}

async function play({ cycle, ms }: { readonly cycle: number; readonly ms: number }) {
  await crowd.cycle(cycle, ms)
  return { counts: crowd.counts, problems: crowd.problems }
}

const calls = answerParent({ ready: () => {}, play, idle })

export type SoakCrowd = typeof calls
