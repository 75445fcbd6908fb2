/** `tickmesh dev --crash`: reads the file, and says what it has. */
import { readFileSync } from 'node:fs'
import { url as inspectorUrl, open } from 'node:inspector'
import { loadCrashReader } from '@tickmesh/server/internal'
import { messageOf } from '@tickmesh/shared/internal'
import { ProjectError } from '../project/project-error.ts'
import type { DevCommand } from '../vite/dev-game.ts'
import { printable } from './escape-control-characters.ts'

const DEBUGGER_PORT = 9229

export async function readCrash(file: string | undefined, seat: string | undefined): Promise<DevCommand['crash']> {
  if (seat !== undefined && (file === undefined || !/^[1-9]\d*$/.test(seat)))
    throw new ProjectError(`--seat is "${seat}", but must be the number of a seat in the match of --crash FILE.`)
  if (file === undefined) return undefined
  const report = (await loadCrashReader())(contentOf(file), file)
  const lines = [
    `The room "${report.room}" has failed after tick ${report.keyframe.tick}:`,
    ...report.cause.split('\n').slice(0, 4),
    '',
    report.failedTick === undefined
      ? "The file has no inputs, because the failure was not an error in one of the room's ticks."
      : 'The next tick gets the same inputs, messages, joins and leaves.',
    'Module variables and pending async work are lost, and onRestore runs first.',
    'No effect is called, and one that would answer is refused. Saves stay in memory.',
    'Each edit goes back to the paused match.',
    'To set breakpoints, attach your editor or chrome://inspect to the debugger.',
  ]
  console.log(`\n${lines.map((line) => `  ${printable(line)}`).join('\n')}\n`)
  if (inspectorUrl() === undefined) open(DEBUGGER_PORT, '127.0.0.1')
  if (inspectorUrl() === undefined) open(0, '127.0.0.1')
  return { report, seat: seat === undefined ? undefined : Number(seat) }
}

function contentOf(file: string): Uint8Array {
  try {
    return readFileSync(file)
  } catch (error) {
    throw new ProjectError(`Cannot read the crash file ${file}: ${messageOf(error)}`)
  }
}
