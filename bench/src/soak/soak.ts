/**
 * `npm run bench -- soak --minutes N` looks for leaks: bots join, play, leave, vanish and come back for N minutes, then
 * the bench reports what the server still holds.
 *   --minutes 3   --transport ws | uWebSockets.js | auto   --no-webrtc   --cycle-seconds 2   --seed 1   --json
 *   --plant crumb | heap | timer | listener   adds a leak to each join, to check that the soak finds it
 */

import { styleText } from 'node:util'
import { ProgressMeter } from '../../../tickmesh/src/commands/bench/progress-meter.ts'
import { option, readOptions } from '../options.ts'
import { finish, heading, judged, progress, table } from '../report.ts'
import type { GrownKind } from './heap-kinds.ts'
import { LEAKS } from './messages.ts'
import { runSoak } from './run-soak.ts'
import { allReturned, type SoakResult } from './soak-result.ts'

const TARGET_MB_PER_HOUR = 1

export async function run(args: readonly string[]): Promise<void> {
  const { minutes, ...given } = readOptions(args, {
    minutes: option.number(3, 0.05, 24 * 60),
    transport: option.choice(['auto', 'ws', 'uWebSockets.js']),
    cycleSeconds: option.number(2, 0.2, 600),
    seed: option.number(1, 0, 2 ** 31),
    plant: option.list(LEAKS, []),
    noWebrtc: option.flag,
  })
  heading(`Soak: players join and leave for ${minutes} min`)
  const meter = new ProgressMeter(1, minutes * 60_000)
  // The meter estimates the remaining time only after a finished piece of work, so this reports one.
  meter.advance()
  const result = await runSoak({
    transport: given.transport,
    webrtc: !given.noWebrtc,
    ms: minutes * 60_000,
    cycleMs: given.cycleSeconds * 1000,
    seed: given.seed,
    leaks: given.plant,
    onStage: (_done, what) => meter.begin(what),
  })
  meter.end()
  print(result)
  if (!allReturned(result)) process.exitCode = 1
  finish(args, { kind: 'soak', ...result })
}

function print(result: SoakResult): void {
  heading(`What is left after ${result.joins} joins (server on ${result.transport})`)
  table([
    ['', 'after warm-up', 'at the end'],
    ['heap', `${result.heapMbBefore} MB`, `${result.heapMbAfter} MB`],
    ['memory of the process', `${result.rssMbBefore} MB`, `${result.rssMbAfter} MB`],
    ['handles', told(result.handlesBefore), told(result.handlesAfter)],
    ['timers', String(result.timersBefore), String(result.timersAfter)],
    ['listeners', String(result.listenersBefore), String(result.listenersAfter)],
    ['peer connections', String(result.peerConnectionsBefore), String(result.peerConnectionsAfter)],
    ['rooms, sessions', '', `${result.roomsLeft}, ${result.sessionsLeft}`],
    ["the bots' handles", told(result.clientHandlesBefore), told(result.clientHandlesAfter)],
    ["the bots' timers", String(result.clientTimersBefore), String(result.clientTimersAfter)],
  ])
  progress(
    `${result.spectators} spectators, ${result.kills} broken connections, ${result.resumes} players came back, ${result.wrongSecretsRefused} of ${result.wrongSecrets} wrong resume tokens refused, ${result.webrtcJoins} joins over WebRTC`,
  )
  heading('Verdict')
  table([
    ['', ''],
    ['heap growth', judged(result.heapSlopeMbPerHour, TARGET_MB_PER_HOUR, ' MB/h')],
    ['per join', `${result.heapBytesPerJoin} B`],
    ["growth of the bots' heap", judged(result.clientHeapSlopeMbPerHour, TARGET_MB_PER_HOUR, ' MB/h')],
    [
      'growth of machine code: server, bots',
      `${result.compiledSlopeMbPerHour} MB/h, ${result.clientCompiledSlopeMbPerHour} MB/h`,
    ],
  ])
  progress(result.note)
  progress(`Grown on the server: ${grew(result.grown)}. Grown with the bots: ${grew(result.clientGrown)}.`)
  for (const problem of result.problems) console.log(styleText('red', `  ${problem}`))
}

function grew(kinds: readonly GrownKind[]): string {
  return kinds.length === 0 ? 'nothing' : kinds.map(({ kind, bytes }) => `${kind} by ${bytes} B`).join(', ')
}

function told(handles: Readonly<Record<string, number>>): string {
  const kinds = Object.entries(handles)
  return kinds.length === 0 ? 'none' : kinds.map(([kind, count]) => `${count} ${kind}`).join(', ')
}
