/** `playRecording`: opens a recorded match, and resolves to a room that plays it. */
import { type Game, NetError, type OpenOptions, openJournal, type Shape } from '@tickmesh/shared'
import { checkOptions, messageOf } from '@tickmesh/shared/internal'
import { realHost } from '../browser/system-host.ts'
import { createReplayRoom } from './create-replay-room.ts'
import type { PlaybackOptions } from './recording-playback.ts'
import type { ReplayRoom } from './replay-room.ts'

/** The bytes of a recording, a file that the viewer has chosen, or a URL. */
export type RecordingSource = Uint8Array | ArrayBuffer | Blob | string | URL

export interface PlayRecordingOptions extends OpenOptions, PlaybackOptions {}

/**
 * Plays back a recording. The room has the same `onFrame`, `onEvent`, `players` and `attributes` as a room from `join`,
 * so your rendering code works unchanged. It can also pause, change speed and seek. Rejects with a JournalError if the
 * file is corrupt or belongs to another game or version, and with CONNECT_FAILED if a URL cannot be loaded.
 *
 *     const room = await playRecording(game, 'goal.tickmesh')
 *     room.onFrame((view) => draw(view))
 *     scrubber(room)
 */
export function playRecording<S extends Shape>(
  game: Game<S>,
  source: RecordingSource,
  options: PlayRecordingOptions = {},
): Promise<ReplayRoom<S>> {
  return openRecording(game, source, options)
}

/** As `playRecording`. `again` makes the room that `joinAgain` resolves to, which by default plays from the start. */
export async function openRecording<S extends Shape>(
  game: Game<S>,
  source: RecordingSource,
  options: PlayRecordingOptions,
  again?: () => Promise<ReplayRoom<S>>,
): Promise<ReplayRoom<S>> {
  checkOptions('playRecording', options)
  const [bytes] = await Promise.all([bytesOf(source), game.physics?.loading()])
  return createReplayRoom(openJournal(bytes, game, options), realHost(), options, again)
}

async function bytesOf(source: RecordingSource): Promise<Uint8Array> {
  if (typeof source === 'string' || source instanceof URL) return download(source)
  if (source instanceof Uint8Array) return source
  if (source instanceof ArrayBuffer) return new Uint8Array(source)
  if (source instanceof Blob) return new Uint8Array(await source.arrayBuffer())
  throw new NetError('BAD_ARGUMENT', `playRecording() got ${source}.`, 'Pass bytes, a file or a URL.')
}

async function download(url: string | URL): Promise<Uint8Array> {
  try {
    const response = await fetch(url)
    if (!response.ok) throw new Error(`status ${response.status}`)
    return new Uint8Array(await response.arrayBuffer())
  } catch (error) {
    const problem = `the recording "${url}" cannot be loaded (${messageOf(error)}).`
    throw new NetError('CONNECT_FAILED', problem, 'Check its URL, and that its server runs.')
  }
}
