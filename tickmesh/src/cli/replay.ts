/**
 * `tickmesh replay FILE`: checks that each tick of a recording has the recorded result, and shows the match in the game's
 * page. Exit code 1: the file was refused, or a tick differs. Exit code 2: wrong arguments.
 */
import { stopOnSignals } from '@tickmesh/server'
import { type Game, JournalError } from '@tickmesh/shared'
import { isRoomId } from '@tickmesh/shared/internal'
import { FLAG, readArguments, readPort, TEXT } from '../commands/command-line.ts'
import {
  type CheckedRecording,
  checkRecording,
  printable,
  recordingText,
} from '../commands/recordings/check-recording.ts'
import { hasSources, withGameOf } from '../commands/recordings/load-recorded-game.ts'
import { readRecording } from '../commands/recordings/recording-file.ts'
import { ProjectError } from '../project/project-error.ts'
import { stopWithNpm } from './stop-with-npm.ts'

const CLOSE_MS = 2_000
const OPTIONS = {
  check: FLAG,
  json: FLAG,
  'allow-truncated': FLAG,
  'no-open': FLAG,
  game: TEXT,
  rank: TEXT,
  seat: TEXT,
  port: TEXT,
  host: TEXT,
}

type Call = ReturnType<typeof readCall>

export async function run(args: readonly string[]): Promise<number> {
  let call: Call
  try {
    call = readCall(args)
  } catch (error) {
    if (!(error instanceof ProjectError)) throw error
    console.error(error.message)
    return 2
  }
  const passed = await check(call)
  if (passed === undefined) return 1
  return call.showsPage ? await show(call, passed.bytes, passed.checked) : 0
}

function readCall(args: readonly string[]) {
  const { values, names } = readArguments(args, OPTIONS, 1)
  const [path] = names
  if (path === undefined)
    throw new ProjectError(
      'Name a recording or its folder: npx tickmesh replay recordings. To record: npx tickmesh dev --record recordings',
    )
  const { game = '.', rank = '', seat, port, host } = values
  if (seat !== undefined && !/^\d{1,4}$/.test(seat))
    throw new ProjectError(`--seat is "${seat}", but must be the number of a seat, or 0 for a spectator.`)
  if (host === '') throw new ProjectError('--host is empty. Name an address, or leave the option out.')
  return {
    path,
    json: values.json === true,
    showsPage: values.json !== true && values.check !== true,
    opensBrowser: values['no-open'] !== true && process.stdout.isTTY === true,
    allowTruncated: values['allow-truncated'] === true,
    folder: game,
    rank: rank.split(',').filter(Boolean),
    seat: seat === undefined ? undefined : Number(seat),
    port: port === undefined ? undefined : readPort(port, '--port'),
    host,
  }
}

/** Prints the result. Returns undefined if the recording is refused. */
async function check(call: Call): Promise<{ bytes: Uint8Array; checked: CheckedRecording } | undefined> {
  let file = call.path
  try {
    const recording = readRecording(file)
    file = recording.file
    const checked = await withGameOf(call.folder, recording.bytes, (game) => {
      checkFits(call, game)
      return checkRecording(game, recording, call)
    })
    console.log(call.json ? JSON.stringify({ ok: true, ...checked }) : `${recordingText(checked)}\n`)
    return { bytes: recording.bytes, checked }
  } catch (error) {
    if (!(error instanceof JournalError || error instanceof ProjectError)) throw error
    const problem = error instanceof JournalError ? printable(`${file}: ${refusalText(error)}`) : error.message
    const what = error instanceof JournalError ? error.what : 'unreadable'
    if (call.json) console.log(JSON.stringify({ ok: false, file, what, problem }))
    else console.error(problem)
    return undefined
  }
}

function checkFits({ seat = 0, rank }: Call, { maxPlayers, playerAttributes }: Game): void {
  if (seat > maxPlayers) throw new ProjectError(`--seat is ${seat}, but the game has the seats 1 to ${maxPlayers}.`)
  const known = Object.keys(playerAttributes)
  const unknown = rank.find((key) => !known.includes(key.replace(/^-/, '')))
  if (unknown !== undefined)
    throw new ProjectError(
      `--rank names "${unknown}", but the attributes of players are: ${known.join(', ') || 'none'}.`,
    )
}

/** The error's text, with the remedies that a command line has. */
function refusalText({ text, what }: JournalError): string {
  if (what === 'game' || what === 'schema' || what === 'diverged')
    return `${text.replace('run the sync test', 'run "npx tickmesh synctest"')} --game FOLDER names the folder of another build.`
  return text.replace('Open it with allowTruncated', 'Add --allow-truncated')
}

async function show(call: Call, bytes: Uint8Array, { room }: CheckedRecording): Promise<never> {
  if (!(await hasSources(call.folder)))
    throw new ProjectError(
      "To show a recording, the game's sources and Vite are needed. To only check it, add --check.",
    )
  const { showRecording } = await import('../commands/recordings/show-recording.ts')
  const vite = await showRecording({ ...call, bytes })
  const { local = [], network = [] } = vite.resolvedUrls ?? {}
  // A page that takes its room from the address then leaves out its lobby.
  const [address, ...others] = [...local, ...network].map((url) => (isRoomId(room) ? `${url}#${room}` : url))
  console.log(`  Watch it at ${[address, ...others].join(' or ')}`)
  const isPrivate = network.length === 0
  console.log(
    `  ${isPrivate ? 'Only this machine can open it' : 'All who reach it see the secrets of the match'}. Press Ctrl-C to stop.\n`,
  )
  console.log('  The server behind the page calls no effects, and saves only in memory.\n')
  if (call.opensBrowser && address !== undefined) {
    vite.config.server.open = address
    vite.openBrowser()
  }
  stopOnSignals({ drain: () => vite.close() }, { timeoutMs: CLOSE_MS })
  stopWithNpm()
  return await new Promise<never>(() => {})
}
